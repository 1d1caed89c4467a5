package membership

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/etcd"
)

// recorder is an etcd of one healthy voter on n1 that notes whom it is asked
// through.
type recorder struct {
	members []etcd.Member
	alarms  []etcd.Alarm
	mu      sync.Mutex
	asked   []string
}

func (r *recorder) Status(_ context.Context, node string) (etcd.Status, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.asked = append(r.asked, node)
	return etcd.Status{ID: 1, Leader: 1, Term: 1}, nil
}

func (r *recorder) Members(context.Context, string) ([]etcd.Member, error) {
	return r.members, nil
}

func (r *recorder) Alarms(context.Context, string) ([]etcd.Alarm, error) { return r.alarms, nil }

func (r *recorder) Path(string) model.Path { return model.PortForward }

func TestDepartedServersAreNotAsked(t *testing.T) {
	r := &recorder{members: []etcd.Member{{ID: 1, Name: "n1-0a1b2c3d"}, {ID: 2, Name: "n2-0a1b2c3d"}}}
	read := Read(t.Context(), r, []Server{
		{Machine: "m1", Node: "n1", MemberName: "n1-0a1b2c3d", HostDeletionPending: true},
		{Node: "n2", MemberName: "n2-0a1b2c3d", Gone: true},
	}, time.Now)
	if want := []string{"n1"}; !slices.Equal(r.asked, want) {
		t.Errorf("asked %v, want %v", r.asked, want)
	}
	if !read.Members.Value[0].HostDeletionPending {
		t.Error("the member of a host that is about to be deleted is not marked")
	}
	departed := read.Members.Value[1]
	if departed.Answers.Known || departed.Answers.Reason != "Node n2 does not exist, or is being deleted and has no Machine" {
		t.Errorf("answer of the departed member: %+v", departed.Answers)
	}
}

// slowSecond is a recorder with a second member on n2, which answers only after some time.
type slowSecond struct {
	recorder
	isAsked atomic.Bool
}

const slowness = 9 * time.Second

func (s *slowSecond) Status(ctx context.Context, node string) (etcd.Status, error) {
	if node != "n2" {
		return s.recorder.Status(ctx, node)
	}
	s.isAsked.Store(true)
	select {
	case <-time.After(slowness):
		return etcd.Status{ID: 2, Leader: 1, Term: 1}, nil
	case <-ctx.Done():
		return etcd.Status{}, ctx.Err()
	}
}

func TestAReleasedServerIsAskedOnlyIfItHasAMember(t *testing.T) {
	first, second := etcd.Member{ID: 1, Name: "n1-0a1b2c3d"}, etcd.Member{ID: 2, Name: "n2-0a1b2c3d"}
	for name, c := range map[string]struct {
		members  []etcd.Member
		released bool
		wait     time.Duration
	}{
		"released and removed": {members: []etcd.Member{first}, released: true},
		"released and listed":  {members: []etcd.Member{first, second}, released: true, wait: slowness},
		"not released":         {members: []etcd.Member{first}, wait: slowness},
	} {
		synctest.Test(t, func(t *testing.T) {
			began, cluster := time.Now(), &slowSecond{recorder: recorder{members: c.members}}
			read := Read(t.Context(), cluster, []Server{
				{Machine: "m1", Node: "n1", MemberName: first.Name},
				{Machine: "m2", Node: "n2", MemberName: second.Name, HostDeletionPending: c.released},
			}, time.Now)
			if waited := time.Since(began); waited != c.wait || len(read.Members.Value) != len(c.members) {
				t.Errorf("%s: %+v after %s", name, read.Members, waited)
			}
			time.Sleep(slowness)
			if isAsked := cluster.isAsked.Load(); isAsked != (c.wait > 0) {
				t.Errorf("%s: the server was asked: %t", name, isAsked)
			}
			for _, m := range read.Members.Value {
				if !m.Answers.Known || !m.Answers.Value {
					t.Errorf("%s: %+v has not answered", name, m)
				}
			}
		})
	}
}

// silent is an etcd whose members use up the time for a dial.
type silent struct{ recorder }

func (*silent) Status(context.Context, string) (etcd.Status, error) {
	time.Sleep(slowness)
	return etcd.Status{}, context.DeadlineExceeded
}

func TestSilentServersCostOneTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		Read(t.Context(), &silent{}, []Server{{Machine: "m1", Node: "n1"}, {Machine: "m2", Node: "n2", HostDeletionPending: true}}, time.Now)
		if waited := time.Since(began); waited != slowness+headStart {
			t.Errorf("waited for %s", waited)
		}
	})
}

// Cluster API finds the Node of a Machine some time after the server has joined.
func TestMachineWithoutANodeYet(t *testing.T) {
	r := &recorder{members: []etcd.Member{{ID: 1, Name: "n1-" + Suffix("m1")}}}
	read := Read(t.Context(), r, []Server{{Machine: "m1", Gone: true}, {Node: "n1"}}, time.Now)
	if got := read.Members.Value[0]; got.Machine != "m1" || !got.HealthyVoter() || read.Node[1] != "n1" {
		t.Errorf("%+v on Node %q", got, read.Node[1])
	}
}

func TestConfirm(t *testing.T) {
	known := []model.Member{{ID: 1}, {ID: 2}}
	for name, test := range map[string]struct {
		members []etcd.Member
		alarms  []etcd.Alarm
		same    bool
	}{
		"the same in another order": {members: []etcd.Member{{ID: 2}, {ID: 1}}, same: true},
		"a member more":             {members: []etcd.Member{{ID: 1}, {ID: 2}, {ID: 3}}},
		"another member":            {members: []etcd.Member{{ID: 1}, {ID: 3}}},
		"a learner":                 {members: []etcd.Member{{ID: 1}, {ID: 2, Learner: true}}},
		"an alarm":                  {members: []etcd.Member{{ID: 1}, {ID: 2}}, alarms: []etcd.Alarm{{Member: 1, Kind: "NOSPACE"}}},
	} {
		now := &recorder{members: test.members, alarms: test.alarms}
		if err := Confirm(t.Context(), now, "n1", known); (err == nil) != test.same {
			t.Errorf("%s: %v", name, err)
		}
	}
}
