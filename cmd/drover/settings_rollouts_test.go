package main

import (
	"strings"
	"testing"
)

func TestFleetLabel(t *testing.T) {
	for _, key := range []string{"", "team", "example.com/team"} {
		if o, err := parse("--fleet-label=" + key); err != nil || o.FleetLabel != key {
			t.Errorf("%q gives %q: %v", key, o.FleetLabel, err)
		}
	}
	for _, args := range [][]string{
		{"--fleet-label=team=a"}, {"--fleet-label=a,b"}, {"--fleet-label= team"}, {"--fleet-label=example.com/"},
		{"--fleet-label=" + strings.Repeat("a", 64)}, {"--fleet-label=team", "--provider=bootstrap"},
	} {
		if _, err := parse(args...); err == nil || !strings.Contains(err.Error(), "--fleet-label") {
			t.Errorf("%q: %v", args, err)
		}
	}
}
