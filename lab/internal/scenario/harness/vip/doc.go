// Package vip puts a cluster behind a virtual address, and follows the address from host to host.
package vip
