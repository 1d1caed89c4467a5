package act_test

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/act"
	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/model"
)

// slowed returns a client whose reads of one object, and whose lists, take some time.
func slowed(c client.WithWatch, get, list time.Duration) client.WithWatch {
	return interceptor.NewClient(c, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
			time.Sleep(get)
			return c.Get(ctx, key, obj, opts...)
		},
		List: func(ctx context.Context, c client.WithWatch, l client.ObjectList, opts ...client.ListOption) error {
			time.Sleep(list)
			return c.List(ctx, l, opts...)
		},
		Patch: func(ctx context.Context, c client.WithWatch, obj client.Object, patch client.Patch, opts ...client.PatchOption) error {
			if err := ctx.Err(); err != nil {
				return err // as a real client
			}
			return c.Patch(ctx, obj, patch, opts...)
		},
	})
}

// observedNow returns an observation whose Node was read some time before etcd.
func observedNow(nodeAge time.Duration) model.Observation {
	now := time.Now()
	return model.Observation{
		Now: now, ControlPlane: model.ControlPlane{Datastore: model.Embedded}, Etcd: model.Etcd{Members: model.Known([]model.Member{{ID: 1}}, now)},
		Machines: []model.Machine{{Name: "m0", NodeName: "n0", Node: model.Known(model.Node{Exists: true}, now.Add(-nodeAge))}},
	}
}

func TestAgeAtTheWrite(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		observation, liveCheck, nodeRead time.Duration
		written, refused                 bool
	}{
		"all in time":               {12 * s, 4 * s, 3 * s, true, false},
		"a slow live check":         {0, 30 * s, 0, false, true},
		"a slow observation":        {21 * s, 0, 0, false, true},
		"both together":             {12 * s, 9 * s, 0, false, true},
		"a slow read in the action": {12 * s, 7 * s, 2 * s, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := setUp(t, 1, 0)
				f.actor.Live, f.Workload = slowed(f.Management, 0, c.liveCheck), slowed(f.Workload, c.nodeRead, 0)
				err := f.actor.Do(t.Context(), f.Scope(), observedNow(c.observation), model.RequestMemberRemoval{Machine: "m0", Member: 1})
				f.Expect(f.node("n0").Annotations[controlplanev1.EtcdRemoveAnnotation] == "true").To(Equal(c.written), "error: %v", err)
				f.Expect(act.IsRefused(err)).To(Equal(c.refused))
				if !c.written {
					f.Expect(err).To(MatchError(ContainSubstring("older than 20s")))
				}
			})
		})
	}
}

func TestAgeLimitsAllActionsExceptHooks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, observed := setUp(t, 1, 0), observedNow(time.Minute)
		for _, action := range []model.Action{
			model.ReleasePreDrainHook{Machine: "m0"}, model.ReleasePreTerminateHook{Machine: "m0"}, model.DeleteMachine{Machine: "m0"},
			model.CreateMachine{}, model.RemoveMember{Member: 1}, model.MoveLeader{}, model.StartRestore{},
		} {
			f.Expect(f.actor.Do(t.Context(), f.Scope(), observed, action)).To(beRefused("older than"), "%T", action)
		}
		f.Expect(f.writes).To(BeEmpty())
		f.Expect(f.actor.Do(t.Context(), f.Scope(), observed, model.RestoreHooks{Machine: "m0"})).To(Succeed())

		observed.Etcd.Members = model.Unknown[[]model.Member]("timeout", observed.Now)
		f.Expect(f.actor.Do(t.Context(), f.Scope(), observed, model.DeleteMachine{Machine: "m0"})).To(Succeed(), "all paths to etcd have timed out")
	})
}

// Each connection takes five round trips of 800 ms, and one server uses up the dial timeout.
func TestAgeAllowsActionsBesideAnUnreachableServer(t *testing.T) {
	f := setUp(t, 3, 3)
	_, follower, _ := f.roles()
	f.Pool().Forget(string(f.Cluster.UID))
	f.Etcd.Blackhole(follower.Node)
	f.actor.Connector.Routes[0].Dial = func(ctx context.Context, node string) (net.Conn, error) {
		time.Sleep(4 * time.Second)
		return f.Etcd.Dial(ctx, node)
	}
	o := observe.New(observe.Options{Client: f.Management, Live: f.Management, Connector: f.actor.Connector})
	f.Eventually(func(g Gomega) {
		observed, err := o.Observe(t.Context(), f.Scope())
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(f.actor.Do(t.Context(), f.Scope(), observed, model.RemoveMember{Member: follower.ID})).To(Succeed())
	}).WithTimeout(2 * time.Minute).Should(Succeed())
}
