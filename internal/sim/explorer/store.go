package explorer

import (
	"slices"

	"github.com/drover-project/drover/internal/sim/environment"
)

// Worlds are stored packed. One more word is the origin: how the World was first reached.
const originWords = 1

// chunkStates is the number of states in one allocation.
const chunkStates = 1 << 10

// keys describes what a shard holds: packed Worlds or packed Views.
type keys struct {
	words int
	// covers reports whether a stored key stands for another key. Such keys have the same hash.
	covers func(stored, key []uint64) bool
	hash   func(key []uint64) uint64
}

func worldKeys(c *environment.Codec) keys {
	return keys{words: c.Words(), covers: c.Covers, hash: func(key []uint64) uint64 { return hash(c.WithoutBudget(key)) }}
}

func viewKeys(c *environment.Codec) keys {
	return keys{words: c.ViewWords(), covers: slices.Equal[[]uint64], hash: hash}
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
	keys
	table  []uint64
	chunks [][]uint64
	n      uint32
}

func newShard(k keys) *shard { return &shard{keys: k, table: make([]uint64, 1<<10)} }

func (s *shard) stride() int { return s.words + originWords }

// record returns the memory of one state.
func (s *shard) record(n uint32) []uint64 {
	at := int(n%chunkStates) * s.stride()
	return s.chunks[n/chunkStates][at : at+s.stride()]
}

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
	key := s.record(n)[:s.words]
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
		if s.covers(s.record(n)[:s.words], key) {
			return at, n, true
		}
	}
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
		at := s.hash(s.record(uint32(e) - 1)[:s.words]) & mask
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
