package ownrelease

import "testing"

func TestRuns(t *testing.T) {
	for version, want := range map[string]bool{
		"v1.36.3+rke2r7":       true,
		"v1.36.3-rc1+rke2r1":   true,
		"v1.37.0+rke2r1":       true,
		"v1.37.0-rc1+rke2r1":   false,
		"v1.36.30+rke2r1":      false,
		"v1.36.4-rc1+rke2r1":   false,
		"v1.36.3-beta1+rke2r1": false,
		"v1.36.3":              false,
	} {
		if got := Runs(version); got != want {
			t.Errorf("Runs(%q) = %t, want %t", version, got, want)
		}
	}
}
