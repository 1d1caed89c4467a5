// Package sshhosts has the scenario that follows docs/ssh-hosts.md with k0smotron's infrastructure provider.
package sshhosts
