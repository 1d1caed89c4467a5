package main

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

func TestBothSpellingsOfAFlag(t *testing.T) {
	for line, want := range map[string]string{
		"upgrade --wait=false":           "no-wait=true",
		"upgrade --wait":                 "no-wait=false",
		"upgrade --no-wait --wait=false": "no-wait=true",
		"upgrade --verify-only":          "dry-run=true",
		"restore --dry-run":              "verify-only=true",
		"restore --no-wait":              "wait=false",
		"snapshot --no-wait":             "wait=false",
		"snapshot --no-wait=false":       "wait=true",
		"rotate --no-wait":               "wait=false",
	} {
		g := NewWithT(t)
		c, args, err := root().Find(strings.Fields(line))
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(c.ParseFlags(args)).To(Succeed(), line)
		name, value, _ := strings.Cut(want, "=")
		g.Expect(c.Flag(name).Value.String()).To(Equal(value), line)
	}
}

func TestSpellingsThatContradictEachOther(t *testing.T) {
	_, err := command(t, "snapshot", "c", "--wait", "--no-wait")
	NewWithT(t).Expect(err).To(MatchError(ContainSubstring("--wait=true is the same flag with another value")))
}
