// Package metal3 contains the scenarios with Metal3's real provider and the Metal3 template of the release.
package metal3
