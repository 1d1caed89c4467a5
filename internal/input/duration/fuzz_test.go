package duration

import (
	"fmt"
	"math/big"
	"regexp"
	"strings"
	"testing"
	"time"
)

var anyPart = regexp.MustCompile(`([\d.]+)\s*([wdhms])`)

// FuzzDurations compares each accepted text with an exact sum, and writes a length in each notation.
func FuzzDurations(f *testing.F) {
	for i, text := range []string{"1d", "1.5d", " 4 Hours 30min ", "P1W2DT3H4M5.5S", "P1M", "1M", "-1s", "500ms", "36500d", "36500d1s"} {
		f.Add(text, uint32(i*99991))
	}
	f.Fuzz(func(t *testing.T, text string, seconds uint32) {
		seconds %= uint32(longest / time.Second)
		for _, form := range []string{"%dd%dh%dm%ds", "P%dDT%dH%dM%dS", "%d days %d Hours %d min %d sec"} {
			written := fmt.Sprintf(form, seconds/86400, seconds/3600%24, seconds/60%60, seconds%60)
			if got, ok := Parse(written); !ok || got != time.Duration(seconds)*time.Second {
				t.Errorf("%q is read as %s", written, got)
			}
		}
		got, ok := Parse(text)
		want, err := time.ParseDuration(strings.TrimSpace(text))
		if err != nil && ok {
			want = exactSum(t, text)
		}
		if got != want {
			t.Errorf("%q is read as %s, want %s", text, got, want)
		}
	})
}

// exactSum cuts each part to whole nanoseconds.
func exactSum(t *testing.T, text string) time.Duration {
	seconds := map[string]int64{"w": 604800, "d": 86400, "h": 3600, "m": 60, "s": 1}
	sum := new(big.Int)
	for _, found := range anyPart.FindAllStringSubmatch(strings.ToLower(text), -1) {
		whole, fraction, _ := strings.Cut(found[1], ".")
		n, ok := new(big.Int).SetString(whole+fraction, 10)
		if !ok {
			t.Fatalf("%q is accepted with the number %q", text, found[1])
		}
		n.Mul(n, big.NewInt(seconds[found[2]]*1e9))
		for range fraction {
			n.Quo(n, big.NewInt(10))
		}
		sum.Add(sum, n)
	}
	if !sum.IsInt64() {
		t.Fatalf("%q is accepted, and overflows", text)
	}
	return time.Duration(sum.Int64())
}
