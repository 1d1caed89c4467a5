// Package endpoint has the scenarios about the control-plane endpoint: load balancers and virtual addresses.
package endpoint
