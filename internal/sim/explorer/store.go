package explorer

import (
	"github.com/drover-project/drover/internal/sim/environment"
)

// Worlds are stored packed: one word for the control plane, one for each
// server, and one for the Budget. The last word is the origin: how the World
// was first reached.
const (
	wishWords   = 1
	budgetWords = 1
	originWords = 1
	maxWords    = wishWords + environment.MaxServers + budgetWords
)

// chunkStates is the number of states in one allocation.
const chunkStates = 1 << 12

// packing converts Worlds to words and back, for runs with a number of servers.
type packing struct{ servers int }

func (p packing) words() int { return wishWords + p.servers + budgetWords }

// pack appends a sorted World.
func (p packing) pack(out []uint64, w *environment.World) []uint64 {
	out = append(out, uint64(w.Replicas)|uint64(w.Surge)<<8|bit(w.Initialized)<<16|bit(w.RemovalsIgnored)<<17|bit(w.WholeDeleted)<<18|bit(w.ClientPorts)<<19|bit(w.External)<<20|bit(w.Inaccessible)<<21|bit(w.Paused)<<22|uint64(w.Restore)<<23|bit(w.LossAccepted)<<25|bit(w.StorageAway)<<26|bit(w.FormerNodes)<<27|bit(w.FromMember)<<28|uint64(w.RolloutSnapshot)<<29|bit(w.Firewall)<<31|bit(w.Placeholder)<<32|uint64(w.Defect)<<33)
	for _, s := range w.Servers[:p.servers] {
		out = append(out, uint64(s))
	}
	return append(out, uint64(packBudget(&w.FaultsLeft)))
}

func (p packing) unpack(words []uint64) environment.World {
	wish := words[0]
	w := environment.World{Replicas: uint8(wish), Surge: uint8(wish >> 8), Initialized: wish>>16&1 == 1, RemovalsIgnored: wish>>17&1 == 1, WholeDeleted: wish>>18&1 == 1, ClientPorts: wish>>19&1 == 1, External: wish>>20&1 == 1, Inaccessible: wish>>21&1 == 1, Paused: wish>>22&1 == 1,
		Restore: environment.RestoreState(wish >> 23 & 3), LossAccepted: wish>>25&1 == 1, StorageAway: wish>>26&1 == 1, FormerNodes: wish>>27&1 == 1, FromMember: wish>>28&1 == 1, RolloutSnapshot: environment.SnapshotState(wish >> 29 & 3),
		Firewall: wish>>31&1 == 1, Placeholder: wish>>32&1 == 1, Defect: environment.Defect(wish >> 33 & 7)}
	for i, s := range words[wishWords : wishWords+p.servers] {
		w.Servers[i] = environment.Server(s)
	}
	w.FaultsLeft = packedBudget(words[wishWords+p.servers]).unpack()
	return w
}

func bit(b bool) uint64 {
	if b {
		return 1
	}
	return 0
}

// hash mixes the words for tables with a power of two entries.
func hash(words []uint64) uint64 {
	h := uint64(0x9e3779b97f4a7c15)
	for _, w := range words {
		h = (h ^ w) * 0xff51afd7ed558ccd
		h ^= h >> 32
	}
	h *= 0xc4ceb9fe1a85ec53
	return h ^ h>>29
}

// origin is how a state was first reached: from which state, and by which of
// its moves.
type origin struct {
	from uint32
	move uint32
}

// noOrigin marks the first states of a run.
const noOrigin = ^uint32(0)

// shard is one part of the set of states. The number of a state is the order of
// its arrival. A state is not added if the same World is present with at least
// the same Budget left, because that World covers the state.
type shard struct {
	packing
	table  []uint64
	chunks [][]uint64
	n      uint32
}

func newShard(p packing) *shard { return &shard{packing: p, table: make([]uint64, 1<<10)} }

func (s *shard) stride() int { return s.words() + originWords }

// record returns the memory of one state.
func (s *shard) record(n uint32) []uint64 {
	at := int(n%chunkStates) * s.stride()
	return s.chunks[n/chunkStates][at : at+s.stride()]
}

// hash returns the hash of a key without the Budget.
func (p packing) hash(key []uint64) uint64 { return hash(key[:p.words()-budgetWords]) }

// insert returns the number of the state that covers the key, and whether the
// state is new.
func (s *shard) insert(h uint64, key []uint64, o origin) (n uint32, fresh bool) {
	if uint64(s.n)*8 > uint64(len(s.table))*5 {
		s.grow()
	}
	at, n, found := s.probe(h, key, noState)
	if found {
		return n, false
	}
	s.table[at] = h&^(1<<32-1) | uint64(s.n+1)
	return s.append(key, o), true
}

// find returns the number of the state that covers the key.
func (s *shard) find(h uint64, key []uint64) (n uint32, found bool) {
	_, n, found = s.probe(h, key, noState)
	return n, found
}

// better returns the number of another state that covers this one. Such a state
// was found later, with more of the Budget left.
func (s *shard) better(n uint32) (other uint32, found bool) {
	key := s.record(n)[:s.words()]
	_, other, found = s.probe(s.hash(key), key, n)
	return other, found
}

// noState is a number that no state has.
const noState = ^uint32(0)

// probe looks for a state that covers the key, other than one. The first result
// is the index in the table for the key.
func (s *shard) probe(h uint64, key []uint64, than uint32) (at uint64, n uint32, found bool) {
	mask := uint64(len(s.table) - 1)
	tag := h &^ (1<<32 - 1)
	for at = h & mask; ; at = (at + 1) & mask {
		e := s.table[at]
		if e == 0 {
			return at, 0, false
		}
		n := uint32(e) - 1
		if e&^(1<<32-1) != tag || n == than {
			continue
		}
		if s.standsFor(s.record(n), key) {
			return at, n, true
		}
	}
}

// standsFor reports whether a record covers the key: the same World, with at
// least the same Budget left.
func (s *shard) standsFor(record, key []uint64) bool {
	last := len(key) - budgetWords
	for i, word := range key[:last] {
		if record[i] != word {
			return false
		}
	}
	return packedBudget(record[last]).covers(packedBudget(key[last]))
}

func (s *shard) append(key []uint64, o origin) uint32 {
	n := s.n
	if n%chunkStates == 0 {
		s.chunks = append(s.chunks, make([]uint64, chunkStates*s.stride()))
	}
	r := s.record(n)
	copy(r, key)
	r[len(r)-1] = uint64(o.from)<<32 | uint64(o.move)
	s.n++
	return n
}

// grow doubles the table.
func (s *shard) grow() {
	old := s.table
	s.table = make([]uint64, 2*len(old))
	mask := uint64(len(s.table) - 1)
	for _, e := range old {
		if e == 0 {
			continue
		}
		at := s.hash(s.record(uint32(e) - 1)[:s.words()]) & mask
		for s.table[at] != 0 {
			at = (at + 1) & mask
		}
		s.table[at] = e
	}
}

func (s *shard) origin(n uint32) origin {
	r := s.record(n)
	return origin{from: uint32(r[len(r)-1] >> 32), move: uint32(r[len(r)-1])}
}

func (s *shard) bytes() uint64 {
	return uint64(len(s.table))*8 + uint64(len(s.chunks))*chunkStates*uint64(s.stride())*8
}

// packedBudget has two bits for each fault.
type packedBudget uint64

func packBudget(b *environment.Budget) packedBudget {
	var out packedBudget
	for i, left := range b {
		out |= packedBudget(left) << (2 * i)
	}
	return out
}

func (p packedBudget) unpack() environment.Budget {
	var out environment.Budget
	for i := range out {
		out[i] = uint8(p >> (2 * i) & environment.MaxFaults)
	}
	return out
}

// covers reports whether at least as many of each fault are left. The
// subtraction compares every second fault at once, with a spare bit between two
// faults.
func (p packedBudget) covers(other packedBudget) bool {
	const faults, lacking = 0x3333333333333333, 0x4444444444444444
	even := (p&faults | lacking) - other&faults
	odd := (p>>2&faults | lacking) - other>>2&faults
	return even&odd&lacking == lacking
}
