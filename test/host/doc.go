// Package host boots Debian with real systemd, cloud-init and containerd in a network without a way out, and tests the
// bootstrap data there. The code has the build tag "host" and needs root: run `make host-test`. See docs/host-test.md.
package host
