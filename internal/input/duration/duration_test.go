package duration

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"github.com/spf13/pflag"
)

func TestFlagsAcceptTheNotationOfFields(t *testing.T) {
	g := NewWithT(t)
	flags := pflag.NewFlagSet("test", pflag.ContinueOnError)
	soak := flags.Duration("soak", time.Minute, "")
	UseIn(flags)
	for text, want := range map[string]time.Duration{
		"1d": 24 * time.Hour, "3d4h": 76 * time.Hour, "301d": 301 * day, "1.5d": 36 * time.Hour, "12m0s": 12 * time.Minute,
		"0": 0, "500ms": time.Second / 2, "-1s": -time.Second, "PT4H": 4 * time.Hour, "2 weeks": 2 * week,
		"4.1 hours": 246 * time.Minute, "0.7d": 1008 * time.Minute, "010d": 10 * day,
	} {
		g.Expect(flags.Set("soak", text)).To(Succeed(), text)
		g.Expect(*soak).To(Equal(want), text)
	}
	for _, text := range []string{"", " ", "P", "5", "1M", "1y", "1d-", "-1d", "999999999999d"} {
		g.Expect(flags.Set("soak", text)).To(MatchError(ContainSubstring("such as 1d")), text)
	}
}
