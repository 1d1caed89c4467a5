package transfer

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/types"
)

func add(q *Queue, class Class, namespace, cluster string) *Ticket {
	return q.Add(class, types.NamespacedName{Namespace: namespace, Name: cluster}, func() {})
}

func TestEachNamespaceHasAPlaceInEachClass(t *testing.T) {
	g, q := gomega.NewWithT(t), &Queue{}
	for class, limit := range classes {
		running := 0
		for i := range 1000 {
			if add(q, class, fmt.Sprint("busy-", i/100), fmt.Sprint(i)).Waits() == "" {
				running++
			}
			if i == 99 {
				g.Expect(running).To(gomega.Equal(limit.namespace))
			}
		}
		g.Expect(running).To(gomega.Equal(limit.shared + 8))
		g.Expect(add(q, class, "other", "a").Waits()).To(gomega.BeEmpty())
		g.Expect(add(q, class, "other", "b").Waits()).To(gomega.HaveSuffix("in this namespace"))
	}
}

// job is work that keeps its files until it is ended.
type job struct {
	*Ticket
	ctx context.Context
	dir string
	end context.CancelFunc
}

func start(t *testing.T, q *Queue, class Class, namespace string) *job {
	ctx, end := context.WithCancel(t.Context())
	j := &job{Ticket: add(q, class, namespace, fmt.Sprint(len(q.tickets))), end: end}
	go func() {
		displaced := j.Run(ctx, func(ctx context.Context) {
			dir, remove, err := MkdirTemp(ctx, "")
			if err != nil {
				t.Error(err)
				return
			}
			defer remove()
			j.ctx, j.dir = ctx, dir
			<-ctx.Done()
			j.endProcess()
		})
		if !displaced {
			j.Remove()
		}
	}()
	synctest.Wait()
	return j
}

// write adds a file with a size in MiB.
func (j *job) write(size int64) error {
	defer synctest.Wait()
	if err := Grow(j.ctx, size<<20); err != nil {
		return err
	}
	path := filepath.Join(j.dir, fmt.Sprint(bytesIn(j.dir)))
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		return err
	}
	return os.Truncate(path, size<<20)
}

func queue(t *testing.T) *Queue {
	return &Queue{Dir: t.TempDir(), Limit: 100 << 20, volume: func() (int64, int64) { return 0, 0 }}
}

func TestWhoGivesWay(t *testing.T) {
	type use struct {
		class     Class
		namespace string
		size      int64
	}
	for name, c := range map[string]struct {
		uses   []use
		queued int
	}{
		"a dry run to a restore":             {[]use{{DryRun, "a", 20}, {Restore, "b", 90}}, 0},
		"also in one namespace":              {[]use{{DryRun, "a", 20}, {Restore, "a", 90}}, 0},
		"no restore to a dry run":            {[]use{{Restore, "a", 90}, {DryRun, "b", 20}}, 1},
		"a snapshot to one before a rollout": {[]use{{Snapshot, "a", 60}, {RequiredSnapshot, "b", 60}}, 0},
		"the larger of two namespaces":       {[]use{{Restore, "a", 90}, {Restore, "b", 20}}, 0},
		"the later of equals":                {[]use{{Restore, "a", 60}, {Restore, "b", 60}}, 1},
		"the later in one namespace":         {[]use{{Restore, "a", 90}, {Restore, "a", 20}}, 1},
		"a namespace with more than half":    {[]use{{Restore, "a", 50}, {Restore, "a", 45}, {DryRun, "b", 20}}, 1},
		"only as many as necessary":          {[]use{{DryRun, "a", 30}, {DryRun, "b", 40}, {Restore, "c", 50}}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g, q := gomega.NewWithT(t), queue(t)
				var jobs []*job
				for _, u := range c.uses {
					jobs = append(jobs, start(t, q, u.class, u.namespace))
					_ = jobs[len(jobs)-1].write(u.size)
				}
				for i, j := range jobs {
					g.Expect(j.Waits() == waitsForSpace).To(gomega.Equal(i == c.queued), "job %d", i)
					g.Expect(bytesIn(j.dir) == c.uses[i].size<<20).To(gomega.Equal(i != c.queued), "job %d", i)
				}
				for _, j := range jobs {
					j.end()
				}
				synctest.Wait()
				g.Expect(jobs[c.queued].Waits()).To(gomega.BeEmpty())
			})
		})
	}
}

func TestStatedSizesTakeNoSpace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, q := gomega.NewWithT(t), queue(t)
		for range 5 {
			g.Expect(Expect(start(t, q, Restore, "a").ctx, 50<<20)).To(gomega.Succeed())
		}
		g.Expect(start(t, q, DryRun, "b").write(100)).To(gomega.Succeed())
		g.Expect(Expect(start(t, q, Restore, "c").ctx, 51<<20)).To(gomega.MatchError(ErrNoSpace))
	})
}

func TestVolumeStaysAboveTheThresholdsOfKubelets(t *testing.T) {
	for free, spare := range map[int64]int64{40: 25, 14: 4, 8: 3, 2: 2} {
		synctest.Test(t, func(t *testing.T) {
			g, q := gomega.NewWithT(t), queue(t)
			j := start(t, q, Restore, "a")
			q.volume = func() (int64, int64) { return free<<20 - bytesIn(j.dir), 100 << 20 }
			for range spare {
				g.Expect(j.write(1)).To(gomega.Succeed())
			}
			g.Expect(j.write(1)).To(gomega.MatchError(gomega.And(gomega.ContainSubstring("--scratch-dir"), gomega.ContainSubstring("can spare %d MiB;", spare))))
		})
	}
}

func TestUsualDataFitJustAboveAThreshold(t *testing.T) {
	for size, want := range map[int64]int64{1000 << 30: 4 << 30, 100 << 30: 1536 << 20} {
		q := &Queue{volume: func() (int64, int64) { return size*15/100 + 1, size }}
		gomega.NewWithT(t).Expect(q.capacity()).To(gomega.Equal(want))
	}
}

func TestProcesses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, q := gomega.NewWithT(t), queue(t)
		read := func(class Class, namespace string) *job {
			j := start(t, q, class, namespace)
			go func() { _, _ = Process(j.ctx) }()
			synctest.Wait()
			return j
		}
		a, again, b, c := read(DryRun, "a"), read(DryRun, "a"), read(Snapshot, "b"), read(DryRun, "c")
		restore := read(Restore, "d")
		reading := func() []bool {
			q.mu.Lock()
			defer q.mu.Unlock()
			return []bool{a.reads, again.reads, b.reads, c.reads, restore.reads}
		}
		g.Expect(reading()).To(gomega.Equal([]bool{true, false, true, false, false}))
		<-time.After(patience)
		synctest.Wait()
		g.Expect(reading()).To(gomega.Equal([]bool{false, false, true, false, true}))
		b.end()
		synctest.Wait()
		g.Expect(reading()).To(gomega.Equal([]bool{false, true, false, false, true}))
	})
}
