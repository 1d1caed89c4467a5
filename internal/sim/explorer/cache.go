package explorer

import (
	"strconv"
	"sync"
	"unsafe"

	"github.com/drover-project/drover/internal/sim/environment"
)

// cacheShards is the number of locks, a power of two.
const cacheShards = 32

// cache holds the Verdict for every View, shared by all workers. Few Verdicts
// differ, so that each shard holds each Verdict once. Views are packed like
// Worlds. The tables hold no pointers, which keeps the garbage collector fast.
type cache struct {
	decide Planner
	packing
	shards [cacheShards]cacheShard
}

type cacheShard struct {
	sync.RWMutex
	// views holds the Views. The origin of each View is the index of its
	// Verdict.
	views *shard
	made  []*Verdict
	// places are the indices of the Verdicts by their content.
	places map[string]uint32
	key    []byte
}

func newCache(d Planner, p packing) *cache {
	m := &cache{decide: d, packing: p}
	for i := range m.shards {
		m.shards[i].views = newShard(p)
		m.shards[i].places = map[string]uint32{}
	}
	return m
}

// judge returns the Verdict for a sorted View.
func (m *cache) judge(e *environment.Buffer, v *environment.View) *Verdict {
	var buffer [environment.MaxWords]uint64
	key := m.PackView(buffer[:0], v)
	h := m.hash(key)
	s := &m.shards[h>>32%cacheShards]
	if j := s.find(h, key); j != nil {
		return j
	}
	made := decideAll(m.decide, e, v)
	return s.add(h, key, &made)
}

func (s *cacheShard) find(h uint64, key []uint64) *Verdict {
	s.RLock()
	defer s.RUnlock()
	n, ok := s.views.find(h, key)
	if !ok {
		return nil
	}
	return s.made[s.views.origin(n).from]
}

func (s *cacheShard) add(h uint64, key []uint64, j *Verdict) *Verdict {
	s.Lock()
	defer s.Unlock()
	s.key = j.append(s.key[:0])
	place, known := s.places[string(s.key)]
	if !known {
		place = uint32(len(s.made))
		s.made = append(s.made, j)
		s.places[string(s.key)] = place
	}
	// Another worker may have been first; it has come to the same judgement.
	s.views.insert(h, key, origin{from: place})
	return s.made[place]
}

// append appends the whole content of the Verdict.
func (j *Verdict) append(out []byte) []byte {
	out = strconv.AppendQuote(strconv.AppendBool(append(out, byte(j.Advice)), j.Settled), j.Fault)
	for i := range j.Choices {
		out = append(append(j.Choices[i].Append(out), j.rules[i]...), 0)
	}
	return out
}

// size returns the number of Views and the memory for them.
func (m *cache) size() (views int, bytes uint64) {
	for i := range m.shards {
		s := &m.shards[i]
		s.RLock()
		views += int(s.views.n)
		bytes += s.views.bytes() + uint64(len(s.made))*uint64(unsafe.Sizeof(Verdict{})+2*unsafe.Sizeof(environment.Choice{}))
		s.RUnlock()
	}
	return views, bytes
}
