// Package duration reads the one notation for durations that fields and flags share.
package duration

import (
	"errors"
	"math/big"
	"regexp"
	"strings"
	"time"

	"github.com/spf13/pflag"
)

const (
	day  = 24 * time.Hour
	week = 7 * day
	// longest keeps a sum of parts far from an overflow.
	longest = 36500 * day
)

var (
	// part matches a number with its unit at the start of a text.
	part = regexp.MustCompile(`^(\d+(?:\.\d+)?)\s*([a-z]+)\s*`)
	// iso matches a duration of ISO 8601 without years and months.
	iso = regexp.MustCompile(`^P((?:[\d.]+[WD])*)(?:T((?:[\d.]+[HMS])+))?$`)
	// months matches what may be months or minutes.
	months = regexp.MustCompile(`^[\d.]+\s*M$`)
	units  = map[string]time.Duration{
		"w": week, "week": week, "weeks": week, "d": day, "day": day, "days": day,
		"h": time.Hour, "hr": time.Hour, "hrs": time.Hour, "hour": time.Hour, "hours": time.Hour,
		"m": time.Minute, "min": time.Minute, "mins": time.Minute, "minute": time.Minute, "minutes": time.Minute,
		"s": time.Second, "sec": time.Second, "second": time.Second, "seconds": time.Second,
	}
)

// Parse reads a duration such as 1h30m, 1d, "4 hours" or PT4H. The parser of kube-openapi is no alternative: it skips
// what it does not know, and reads 1.5d as 5d.
func Parse(text string) (time.Duration, bool) {
	text = strings.TrimSpace(text)
	if length, err := time.ParseDuration(text); err == nil {
		return length, true
	}
	rest := strings.ToLower(iso.ReplaceAllString(text, "$1$2"))
	if rest == "" || months.MatchString(text) {
		return 0, false
	}
	var length time.Duration
	for rest != "" {
		found := part.FindStringSubmatch(rest)
		if found == nil || units[found[2]] == 0 {
			return 0, false
		}
		// With a float, 4.1 hours would be less than 4h6m.
		more, ok := new(big.Rat).SetString(found[1])
		if !ok {
			return 0, false
		}
		more.Mul(more, big.NewRat(int64(units[found[2]]), 1))
		if more.Cmp(big.NewRat(int64(longest-length), 1)) > 0 {
			return 0, false
		}
		length += time.Duration(new(big.Int).Quo(more.Num(), more.Denom()).Int64())
		rest = rest[len(found[0]):]
	}
	return length, true
}

// UseIn lets each flag of the type duration accept the notation of Parse, also the flags of libraries.
func UseIn(flags *pflag.FlagSet) {
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Value.Type() == "duration" {
			f.Value = flagValue{f.Value}
		}
	})
}

type flagValue struct{ pflag.Value }

// Set implements pflag.Value.
func (v flagValue) Set(text string) error {
	length, ok := Parse(text)
	if !ok {
		return errors.New("not a duration: use days, hours, minutes and seconds, such as 1d, 4h or 1h30m")
	}
	return v.Value.Set(length.String())
}
