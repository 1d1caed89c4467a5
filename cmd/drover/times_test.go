package main

import (
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
)

func TestLeaderLease(t *testing.T) {
	const s = time.Second
	for flag, want := range map[string][]time.Duration{
		"--leader-elect":                    {60 * s, 40 * s, 5 * s},
		"--leader-elect-lease-duration=15s": {15 * s, 10 * s, 2 * s},
		"--leader-elect-renew-deadline=50s": {60 * s, 50 * s, 5 * s},
	} {
		o, err := parse(flag)
		e := o.LeaderElection
		NewWithT(t).Expect([]time.Duration{e.LeaseDuration, e.RenewDeadline, e.RetryPeriod}, err).To(Equal(want), flag)
	}
}

func TestTimeoutFlags(t *testing.T) {
	g := NewWithT(t)
	g.Expect(parse("--workload-dial-timeout=30s", "--workload-call-timeout=15s")).To(And(
		HaveField("Timeouts.Dial", 30*time.Second), HaveField("Timeouts.Call", 15*time.Second)))
	for _, flag := range []string{"--workload-dial-timeout=0", "--workload-call-timeout=-1s", "--workload-dial-timeout=51s", "--workload-call-timeout=2000000h", "--sync-period=-1s"} {
		name, _, _ := strings.Cut(flag, "=")
		_, err := parse(flag)
		g.Expect(err).To(MatchError(MatchRegexp(name+" .*must")), flag)
	}
}
