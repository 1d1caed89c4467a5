// Package changes asks for changes in place, and checks them on the hosts.
package changes
