package fleet

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/version"
)

// The headings of the columns.
const (
	colNamespace    = "NAMESPACE"
	colName         = "NAME"
	colControlPlane = "CONTROL-PLANE"
	colState        = "STATE"
	colVersion      = "VERSION"
	colUpdated      = "UPDATED"
	colReady        = "READY"
	colWorkers      = "WORKERS"
	colTolerance    = "TOL"
	colSlot         = "PLACE"
	colFleet        = "FLEET"
	colWave         = "WAVE"
	colSnapshot     = "SNAP"
	colCert         = "CERT"
	colSince        = "SINCE"
	colRule         = "RULE"
	colMessage      = "MESSAGE"
)

func (t *Table) columns() []string {
	out := []string{colName, colState, colVersion, colUpdated, colWorkers, colTolerance, colSnapshot, colCert, colSince, colMessage}
	if t.Wide {
		out = []string{colName, colControlPlane, colState, colVersion, colUpdated, colReady, colWorkers, colTolerance, colSlot, colSnapshot, colCert, colSince, colRule, colMessage}
	}
	if t.hasWaves {
		out = slices.Insert(out, slices.Index(out, colState)+1, colWave)
	}
	if t.hasFleets {
		out = slices.Insert(out, slices.Index(out, colState)+1, colFleet)
	}
	if t.Namespaces {
		return append([]string{colNamespace}, out...)
	}
	return out
}

// Same reports whether two clusters have the same line.
func (t *Table) Same(a, b Cluster, now time.Time) bool {
	return maps.Equal(t.cells(a, now), t.cells(b, now))
}

// cells returns the printable cells of a cluster by column. Only the message can be empty.
func (t *Table) cells(c Cluster, now time.Time) map[string]string {
	all := map[string]string{
		colNamespace: c.Namespace, colName: c.Name, colControlPlane: c.ControlPlane, colFleet: c.Fleet,
		colState:   string(c.State) + mark(c.NeedsOperator, "!") + mark(c.HasSlot, "*"),
		colVersion: shortVersions(c), colSlot: mark(c.HasSlot, "yes"), colRule: c.Rule,
		colSnapshot: age(c.NewestSnapshotAt, now) + mark(c.SnapshotOverdue, "!"),
		colCert:     "-",
		colSince:    age(c.Since, now),
	}
	if t.Wide {
		all[colVersion] = fullVersions(c)
	}
	if c.Wave != nil {
		all[colWave] = fmt.Sprint(*c.Wave)
	}
	if r := c.Replicas; r.UpToDate != nil {
		all[colUpdated] = fmt.Sprintf("%d/%d", r.Updated(), r.Desired)
	}
	if c.Replicas.Current > 0 {
		all[colReady] = fmt.Sprintf("%d/%d", c.Replicas.Ready, c.Replicas.Current)
	}
	if w := c.Workers; w != nil {
		all[colWorkers] = fmt.Sprintf("%d/%d", w.Available, w.Desired)
	}
	switch {
	case c.FailureTolerance == nil:
		all[colTolerance] = mark(c.Object != nil && c.Object.Status.Etcd != nil, "?")
	case *c.FailureTolerance < 0:
		all[colTolerance] = "lost"
	default:
		all[colTolerance] = fmt.Sprint(*c.FailureTolerance)
	}
	if at := c.CertificatesExpireAt; !at.IsZero() {
		all[colCert] = age(now, at) + mark(c.CertificatesExpireSoon, "!")
	}
	if c.hasUnknownCertificates() {
		all[colCert] = strings.TrimSuffix(all[colCert], "-") + "?"
	}
	out := map[string]string{}
	for _, column := range t.columns() {
		out[column] = cmp.Or(explain.Printable(all[column]), "-")
	}
	out[colMessage] = explain.Printable(strings.Join(c.messages(), "; "))
	return out
}

// messages returns all that a view says about a cluster beside its State, the most important first.
func (c Cluster) messages() []string {
	holds := slices.DeleteFunc(slices.Clone(c.Holds), func(text string) bool { return text == c.Message })
	all := slices.Concat([]string{c.Message}, holds, []string{c.overridesText()}, c.Warnings, c.Notes)
	return slices.DeleteFunc(all, func(text string) bool { return text == "" })
}

func mark(applies bool, text string) string {
	if applies {
		return text
	}
	return ""
}

// age returns the time between two moments in its largest useful unit.
func age(from, to time.Time) string {
	switch d := max(0, to.Sub(from)); {
	case from.IsZero():
		return "-"
	case d < 2*time.Minute:
		return fmt.Sprintf("%ds", d/time.Second)
	case d < 2*time.Hour:
		return fmt.Sprintf("%dm", d/time.Minute)
	case d < 2*day:
		return fmt.Sprintf("%dh", d/time.Hour)
	default:
		return fmt.Sprintf("%dd", d/day)
	}
}

// shortVersions returns the desired version, after the lowest other version of a server.
func shortVersions(c Cluster) string {
	for _, v := range c.Versions {
		if v.Version != c.Version {
			return ShortVersion(v.Version) + "->" + ShortVersion(c.Version)
		}
	}
	return ShortVersion(c.Version)
}

// ShortVersion returns the short form of a version, which each command accepts. An invalid version stays as it is.
func ShortVersion(text string) string {
	if v, err := version.Parse(text); err == nil {
		return v.Short()
	}
	return text
}

// fullVersions returns all other versions of servers, and the desired version.
func fullVersions(c Cluster) string {
	var others []string
	for _, v := range c.Versions {
		if v.Version != c.Version {
			others = append(others, v.Version)
		}
	}
	return strings.Join(others, ",") + mark(len(others) > 0, "->") + c.Version
}

// Summary counts clusters. Each cluster is in one of NeedOperator, InProgress and Ready.
type Summary struct {
	Total        int `json:"total"`
	NeedOperator int `json:"needOperator"`
	InProgress   int `json:"inProgress"`
	Ready        int `json:"ready"`
	// Slots is the number of rollouts that have a rollout slot, in all fleets.
	Slots int `json:"places"`
	// Waves are sorted by fleet and number, and empty without waves.
	Waves []WaveSummary `json:"waves,omitzero"`
	// KeysUnchecked is true if KeysUnchecked is true for a cluster.
	KeysUnchecked bool `json:"keysUnchecked,omitzero"`
}

// WaveSummary counts the clusters of one wave of one fleet.
type WaveSummary struct {
	Fleet        string `json:"fleet,omitzero"`
	Wave         int64  `json:"wave"`
	Total        int    `json:"total"`
	NeedOperator int    `json:"needOperator"`
	Ready        int    `json:"ready"`
}

func (s *Summary) addToWave(c Cluster) {
	empty := WaveSummary{Fleet: c.Fleet, Wave: *c.Wave}
	i, found := slices.BinarySearchFunc(s.Waves, empty, func(a, b WaveSummary) int {
		return cmp.Or(cmp.Compare(a.Fleet, b.Fleet), cmp.Compare(a.Wave, b.Wave))
	})
	if !found {
		s.Waves = slices.Insert(s.Waves, i, empty)
	}
	w := &s.Waves[i]
	w.Total++
	if c.NeedsOperator {
		w.NeedOperator++
	} else if c.State == Ready {
		w.Ready++
	}
}

// maxFleets is the number of fleets whose waves the text of a Summary shows.
const maxFleets = 3

// wavesText returns a sentence for each fleet with the progress of its waves. Fleets that need an operator come first,
// and then those that are not ready.
func (s Summary) wavesText() string {
	parts, urgency := map[string][]string{}, map[string]int{}
	for _, w := range s.Waves {
		parts[w.Fleet] = append(parts[w.Fleet], fmt.Sprintf("%d/%d in wave %d%s", w.Ready, w.Total, w.Wave, mark(w.NeedOperator > 0, " (!)")))
		urgency[w.Fleet] = max(urgency[w.Fleet], min(w.Total-w.Ready, 1)+min(w.NeedOperator, 1))
	}
	fleets := slices.SortedFunc(maps.Keys(parts), func(a, b string) int {
		return cmp.Or(cmp.Compare(urgency[b], urgency[a]), cmp.Compare(a, b))
	})
	var text strings.Builder
	for _, name := range fleets[:min(len(fleets), maxFleets)] {
		text.WriteString(" Ready" + mark(len(fleets) > 1 && name != "", " in fleet "+explain.Printable(name)) + ": " + strings.Join(parts[name], ", ") + ".")
	}
	return text.String() + mark(len(fleets) > maxFleets, fmt.Sprintf(" Further fleets: %d.", len(fleets)-maxFleets))
}

// Summarize returns the Summary of clusters.
func Summarize(clusters []Cluster) Summary {
	s := Summary{Total: len(clusters)}
	for _, c := range clusters {
		switch {
		case c.NeedsOperator:
			s.NeedOperator++
		case c.State == Ready:
			s.Ready++
		default:
			s.InProgress++
		}
		s.KeysUnchecked = s.KeysUnchecked || c.KeysUnchecked
		if c.HasSlot {
			s.Slots++
		}
		if c.Wave != nil {
			s.addToWave(c)
		}
	}
	return s
}

// Text returns the Summary as one line, which also explains the marks of a Table.
func (s Summary) Text() string {
	var parts []string
	count := func(n int, one, many string) string {
		if n == 1 {
			return "1 " + one
		}
		return fmt.Sprintf("%d %s", n, many)
	}
	add := func(n int, one, many string) {
		if n > 0 {
			parts = append(parts, count(n, one, many))
		}
	}
	add(s.NeedOperator, "needs an operator (!)", "need an operator (!)")
	add(s.InProgress, "in progress", "in progress")
	add(s.Ready, "ready", "ready")
	text := count(s.Total, "cluster", "clusters") + mark(len(parts) > 0, ": ") + strings.Join(parts, ", ") + "."
	return text + mark(s.Slots > 0, " "+count(s.Slots, "has", "have")+" a rollout slot (*).") + s.wavesText() +
		mark(s.KeysUnchecked, " Annotations of Clusters are not checked: you may not list or watch Clusters.")
}
