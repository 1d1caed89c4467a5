package release

import (
	"cmp"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/input/effective"
)

// Finding is a row that applies to a node, or may apply.
type Finding struct {
	*Change
	// Key and Item are the setting that is the cause. Both are empty if the cause is a fact or a missing key.
	Key  string
	Item effective.Item
	// Names are the items of the fact that is the cause, such as the names of CRDs.
	Names []string
	// Unknown are the facts that are missing for a certain answer.
	Unknown []string
	// Doubtful is true if a file with unknown content may change the answer.
	Doubtful bool
}

// IsCertain reports whether all facts are known that the row needs.
func (f Finding) IsCertain() bool { return len(f.Unknown) == 0 }

// Location returns the field to name, as effective.Item has it.
func (f Finding) Location() string { return cmp.Or(f.Item.Field, f.Field, "version") }

// Text returns the problem with the advice.
func (f Finding) Text() string {
	if !f.IsCertain() {
		return f.If + ", " + f.Problem + ": " + f.Advice
	}
	return f.Problem + ": " + f.Advice
}

// Find returns what applies to a node for as long as the node has its release and its settings.
func Find(n Node) []Finding {
	var found []Finding
	for i := range Changes() {
		if c := &Changes()[i]; !c.AtUpgrade && c.isIn(n.Version) {
			found = append(found, n.apply(c)...)
		}
	}
	return found
}

// Between returns what applies to a node after a change of its release or its settings, and not before. What a node
// already runs with does not count: a command may have removed the setting from the host.
func Between(before, after Node) []Finding {
	var found []Finding
	for i := range Changes() {
		c := &Changes()[i]
		hadChange := c.isIn(before.Version)
		isPastUpgrade := c.AtUpgrade && hadChange
		if !c.isIn(after.Version) || isPastUpgrade {
			continue
		}
		var previous []Finding
		if hadChange {
			previous = before.apply(c)
		}
		for _, f := range after.apply(c) {
			if !slices.ContainsFunc(previous, func(other Finding) bool { return other.Key == f.Key }) {
				found = append(found, f)
			}
		}
	}
	return found
}

// apply returns a finding for each setting that meets the first condition of a row.
func (n *Node) apply(c *Change) []Finding {
	if c.Servers && !n.Server {
		return nil
	}
	finding := Finding{Change: c}
	var causes []match
	for i, condition := range c.When {
		found, unknown := n.matches(condition)
		if len(found)+len(unknown) == 0 {
			return nil
		}
		if i == 0 {
			causes = found
		}
		finding.Unknown = append(finding.Unknown, unknown...)
	}
	for _, condition := range c.Unless {
		found, unknown := n.matches(condition)
		if len(found) > 0 {
			return nil
		}
		finding.Unknown = append(finding.Unknown, unknown...)
		finding.Doubtful = len(n.Config.Unread) > 0
	}
	var out []Finding
	for _, cause := range causes {
		if slices.Contains(observed, cause.key) {
			finding.Names = append(finding.Names, cause.item.Text)
			continue
		}
		f := finding
		f.Key = cause.key
		f.Item = cause.item
		f.Doubtful = f.Doubtful || cause.item.Doubtful
		out = append(out, f)
	}
	if len(out) == 0 {
		return []Finding{finding}
	}
	return out
}

// Demand is a row that a host tests on its own files before it changes. The host has settings that no spec shows.
type Demand struct {
	When, Unless []Condition
	// Problem is the whole message.
	Problem string
}

// Demands returns the rows with which the host of a node would not start after a change.
func Demands(before, after Node) []Demand {
	found := Between(before, after)
	var demands []Demand
	for i := range Changes() {
		c := &Changes()[i]
		comesWithRelease := c.isIn(after.Version) && !c.isIn(before.Version)
		comesWithSettings := slices.ContainsFunc(found, func(f Finding) bool { return f.Change == c })
		isOfRole := after.Server || !c.Servers
		isNew := comesWithRelease || comesWithSettings
		if c.Effect != NoStart || !isOfRole || !isNew {
			continue
		}
		when := slices.Clone(c.When)
		when[0].Keys = slices.DeleteFunc(slices.Clone(when[0].Keys), func(key string) bool { return !after.reads(key) })
		if len(when[0].Keys) > 0 {
			demands = append(demands, Demand{When: when, Unless: c.Unless, Problem: c.Problem + ": " + c.Advice})
		}
	}
	return demands
}

// reads reports whether a component of the node reads a key.
func (n *Node) reads(key string) bool {
	ofServers := strings.HasSuffix(key, "-arg") && key != kubelet && key != kubeProxy
	return n.Config.Unused(key) == "" && (n.Server || !ofServers)
}
