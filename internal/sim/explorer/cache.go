package explorer

import (
	"bytes"
	"encoding/binary"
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
	key    bytes.Buffer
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
	var buffer [maxWords]uint64
	key := m.packView(buffer[:0], v)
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
	s.key.Reset()
	j.write(&s.key)
	place, known := s.places[string(s.key.Bytes())]
	if !known {
		place = uint32(len(s.made))
		s.made = append(s.made, j)
		s.places[s.key.String()] = place
	}
	// Another worker may have been first; it has come to the same judgement.
	s.views.insert(h, key, origin{from: place})
	return s.made[place]
}

// write appends the whole content of the Verdict.
func (j *Verdict) write(out *bytes.Buffer) {
	number := func(n uint64) { out.Write(binary.LittleEndian.AppendUint64(out.AvailableBuffer(), n)) }
	text := func(s string) {
		number(uint64(len(s)))
		out.WriteString(s)
	}
	number(bit(j.Settled))
	text(j.Fault)
	for i := range j.Choices {
		c := &j.Choices[i]
		number(uint64(c.Verb) | bit(c.First)<<8 | bit(c.PreTerminateOnly)<<9 | bit(c.Remediate)<<10 | bit(c.Restored)<<11)
		number(uint64(c.On))
		number(uint64(c.To))
		text(string(c.Precondition))
		text(j.rules[i])
	}
}

// packView appends a sorted View, packed like a World without a Budget.
func (p packing) packView(out []uint64, v *environment.View) []uint64 {
	out = append(out, uint64(v.Replicas)|uint64(v.Surge)<<8|bit(v.Initialized)<<16|bit(v.WholeDeleted)<<17|bit(v.EtcdUnknown)<<18|bit(v.WorkloadUnknown)<<19|bit(v.External)<<20|bit(v.Inaccessible)<<21|bit(v.Paused)<<22|uint64(v.Restore)<<23|bit(v.LossAccepted)<<25|bit(v.StorageAway)<<26|bit(v.FormerNodes)<<27|bit(v.FromMember)<<28|uint64(v.RolloutSnapshot)<<29|bit(v.Firewall)<<31|bit(v.Placeholder)<<32)
	for _, s := range v.Servers[:p.servers] {
		out = append(out, uint64(s))
	}
	return append(out, 0)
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
