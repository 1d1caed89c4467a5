package ui

import (
	"reflect"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/drover-project/drover/internal/plugin/fleet"
)

// Board keeps the newest View, and knows which rows have changed since a page has last asked. A Board is safe for
// concurrent use.
type Board struct {
	title string

	mu           sync.Mutex
	revision     int64
	rows         map[string]row
	order        []string
	ordered      int64 // the revision of order
	disconnected string
}

type row struct {
	fleet.Cluster
	revision int64
}

// changes is what a page lacks.
type changes struct {
	Title    string `json:"title"`
	Revision int64  `json:"revision"`
	// Order contains the keys of all rows. Order is nil if the page has the current order.
	Order []string `json:"order,omitzero"`
	// Clusters are the new and the changed rows, by key.
	Clusters map[string]fleet.Cluster `json:"clusters"`
	// Disconnected is why the rows may be outdated.
	Disconnected string `json:"disconnected,omitzero"`
}

// NewBoard returns an empty Board. The title names the management cluster and the choice of clusters.
func NewBoard(title string) *Board {
	// A page may have a revision of an earlier run on the same port. That revision must not look current.
	first := time.Now().UnixMicro()
	return &Board{title: title, revision: first, ordered: first, order: []string{}}
}

// Show replaces the content of the Board.
func (b *Board) Show(v fleet.View) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.revision++
	rows, order := make(map[string]row, len(v.Clusters)), make([]string, 0, len(v.Clusters))
	for _, c := range v.Clusters {
		r, ok := b.rows[c.Key()]
		if !ok || !reflect.DeepEqual(r.Cluster, c) {
			r = row{c, b.revision}
		}
		rows[c.Key()] = r
		order = append(order, c.Key())
	}
	if !slices.Equal(order, b.order) {
		b.order = order
		b.ordered = b.revision
	}
	b.rows = rows
	b.disconnected = ""
	if v.Disconnected != nil {
		b.disconnected = v.Disconnected.Error()
	}
}

// since returns the changes after a revision, and everything for a text that is no revision of this Board.
func (b *Board) since(revision string) changes {
	b.mu.Lock()
	defer b.mu.Unlock()
	known, err := strconv.ParseInt(revision, 10, 64)
	if err != nil || known > b.revision {
		known = 0
	}
	out := changes{Title: b.title, Revision: b.revision, Clusters: map[string]fleet.Cluster{}, Disconnected: b.disconnected}
	if b.ordered > known {
		out.Order = b.order
	}
	for key, r := range b.rows {
		if r.revision > known {
			out.Clusters[key] = r.Cluster
		}
	}
	return out
}

func (b *Board) cluster(key string) (fleet.Cluster, bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	r, ok := b.rows[key]
	return r.Cluster, ok
}
