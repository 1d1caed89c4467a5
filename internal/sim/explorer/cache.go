package explorer

import (
	"strconv"
	"sync"
	"unsafe"

	"github.com/drover-project/drover/internal/sim/environment"
)

// cacheShards is the number of locks, a power of two.
const cacheShards = 32

// repeatOneIn is the share of the Views for which I7 is checked.
const repeatOneIn = 64

// cache holds the Verdict for every View, shared by all workers. Few Verdicts
// differ, so that the cache holds each Verdict once. Views are packed like
// Worlds. The tables hold no pointers, which keeps the garbage collector fast.
type cache struct {
	decide Planner
	codec  *environment.Codec
	shards [cacheShards]cacheShard

	mutex sync.Mutex
	// verdicts are the Verdicts by their content.
	verdicts map[string]*Verdict
}

type cacheShard struct {
	sync.RWMutex
	// views holds the Views. The origin of each View is the index of its
	// Verdict.
	views *shard
	made  []*Verdict
	// indices are the indices in made.
	indices map[*Verdict]uint32
}

func newCache(d Planner, c *environment.Codec) *cache {
	m := &cache{decide: d, codec: c, verdicts: map[string]*Verdict{}}
	for i := range m.shards {
		m.shards[i].views = newShard(viewKeys(c))
		m.shards[i].indices = map[*Verdict]uint32{}
	}
	return m
}

// judge returns the Verdict for a sorted View. The key is the packed View.
func (m *cache) judge(e *environment.Buffer, v *environment.View, key []uint64) *Verdict {
	h := hash(key)
	s := &m.shards[h>>32%cacheShards]
	if j := s.find(h, key); j != nil {
		return j
	}
	made := decideAll(m.decide, e, v, h%repeatOneIn == 0)
	return s.add(h, key, m.shared(made))
}

// shared returns the one Verdict with the same content.
func (m *cache) shared(j Verdict) *Verdict {
	content := j.append(make([]byte, 0, 1024))
	m.mutex.Lock()
	defer m.mutex.Unlock()
	out := m.verdicts[string(content)]
	if out == nil {
		out = new(j)
		m.verdicts[string(content)] = out
	}
	return out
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
	index, known := s.indices[j]
	if !known {
		index = uint32(len(s.made))
		s.made = append(s.made, j)
		s.indices[j] = index
	}
	// Another worker may have been first; it has come to the same judgement.
	s.views.insert(h, key, origin{from: index})
	return s.made[index]
}

// append appends the whole content of the Verdict.
func (j *Verdict) append(out []byte) []byte {
	for _, advised := range j.Advice {
		out = strconv.AppendBool(out, advised)
	}
	out = strconv.AppendQuote(strconv.AppendBool(out, j.Settled), j.Fault)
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
		bytes += s.views.bytes()
		s.RUnlock()
	}
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return views, bytes + uint64(len(m.verdicts))*uint64(unsafe.Sizeof(Verdict{})+2*unsafe.Sizeof(environment.Choice{}))
}
