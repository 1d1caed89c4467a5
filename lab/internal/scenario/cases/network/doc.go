// Package network has the scenarios whose clusters have RKE2's charts and a pod network.
package network
