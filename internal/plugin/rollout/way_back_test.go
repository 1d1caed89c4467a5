package rollout

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/operate"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/test/support/reporttest"
)

const mistyped = "v1.36.30+rke2r1"

// failing adds a cluster whose servers run the target, and whose upgrade needs an operator.
func (w *world) failing(name string) (*clusterv1.Cluster, *controlplanev1.RKE2ControlPlane) {
	c := w.cluster(name, reporttest.Version, "1")
	cp := w.objects[len(w.objects)-1].(*controlplanev1.RKE2ControlPlane)
	cp.Spec.Version, cp.Status.Version = mistyped, reporttest.Version
	cp.Status.Verdict = &controlplanev1.Verdict{State: controlplanev1.VerdictNeedsOperator, Cause: "Join", Message: "a server does not join"}
	return c, cp
}

// run runs the command with --yes --no-wait. No check has the facts that it needs.
func (w *world) run(t *testing.T, api client.Client, release string) (string, error) {
	var out bytes.Buffer
	u := &Upgrade{Client: api, Console: operate.NewConsole(nil, &out), Yes: true, NoWait: true}
	u.Checks.Target, _ = version.Parse(release)
	asked, _ := version.Parse(mistyped)
	u.Gather = func(_ context.Context, keys []client.ObjectKey) (all []check.Facts) {
		for _, key := range keys {
			all = append(all, check.Facts{
				Namespace: key.Namespace, Name: key.Name, Asked: asked, Unreachable: "no route",
				Observation: model.Observation{Machines: []model.Machine{{NodeName: "a", Version: reporttest.Version}}},
			})
		}
		return all
	}
	err := u.Run(t.Context(), w.keys)
	return out.String(), err
}

func TestAFailureNamesTheWayBackOfEachCluster(t *testing.T) {
	const commands = "\n  kubectl drover upgrade a -n shop --version v1.36.3+rke2r1 --yes\n  kubectl drover upgrade b -n shop --version v1.36.3+rke2r1 --yes\n"
	g, w := NewWithT(t), &world{}
	w.failing("a")
	w.failing("b")
	w.cluster("done", mistyped, "0")
	out, err := w.run(t, w.client(t), mistyped)
	g.Expect(err).To(MatchError(ErrNeedsOperator), out)
	g.Expect(out).To(HaveSuffix(wayBackHeading + commands))

	out, err = w.run(t, w.client(t), "v1.36.31+rke2r1")
	g.Expect(err).To(HaveOccurred())
	g.Expect(out).To(And(ContainSubstring("Nothing is changed"), ContainSubstring(wayBackHeading+commands)))
}

func TestATerminalShowsTheWayBackInOneLine(t *testing.T) {
	w := &world{}
	object, plane := w.failing("production")
	var out bytes.Buffer
	console := operate.NewConsole(strings.NewReader(""), &out)
	console.Size = func() (int, int) { return 60, 24 }
	newView(console, target).show([]progress{{cluster: &cluster{key: w.keys[0], object: object, plane: plane}, stage: needsOperator}}, nil)
	NewWithT(t).Expect(out.String()).To(HaveSuffix("\n  kubectl drover upgrade production -n shop --version v1.36.3+rke2r1\n"))
}

func TestTheWayBackWithdrawsTheConsentOfWorkers(t *testing.T) {
	const follows, followed = controlplanev1.FollowServersAnnotation, controlplanev1.FollowedVersionAnnotation
	g, w := NewWithT(t), &world{}
	c, _ := w.failing("prod")
	w.workers(c, "a-current", reporttest.Version).SetAnnotations(map[string]string{follows: mistyped})
	w.workers(c, "b-behind", reporttest.OldVersion).SetAnnotations(map[string]string{follows: mistyped})
	w.workers(c, "c-set-back", reporttest.OldVersion).SetAnnotations(map[string]string{follows: mistyped, followed: reporttest.Version})
	w.workers(c, "d-invalid", reporttest.OldVersion).SetAnnotations(map[string]string{follows: "never"})
	w.workers(c, "e-always", reporttest.Version).SetAnnotations(map[string]string{follows: controlplanev1.FollowAlways})
	api := w.client(t)
	out, err := w.run(t, api, reporttest.Version)
	g.Expect(err).NotTo(HaveOccurred(), out)
	g.Expect(out).To(HavePrefix("Ready to take the cluster back to v1.36.3+rke2r1."))
	clusters, err := readWithWorkers(t.Context(), api, w.keys)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(clusters[0].plane.Spec.Version).To(Equal(reporttest.Version))
	var consents []string
	for _, group := range clusters[0].groups {
		consents = append(consents, group.GetAnnotations()[follows])
	}
	g.Expect(consents).To(Equal([]string{"", reporttest.Version, "", "never", controlplanev1.FollowAlways}))
}

func TestTheWayBackOfATopology(t *testing.T) {
	const unchecked = clusterv1.ClusterTopologyUnsafeUpdateVersionAnnotation
	for name, c := range map[string]struct {
		topology string
		refuses  bool
		want     string
	}{
		"both have the version":      {topology: mistyped, want: reporttest.Version},
		"the command was ended":      {topology: reporttest.Version, want: reporttest.Version},
		"Drover's admission refuses": {topology: mistyped, refuses: true, want: mistyped},
	} {
		g, w := NewWithT(t), &world{}
		object, _ := w.failing("prod")
		object.Spec.Topology = clusterv1.Topology{ClassRef: clusterv1.ClusterClassRef{Name: "class"}, Version: c.topology}
		admit := func(ctx context.Context, api client.WithWatch, o client.Object, patch client.Patch, options ...client.PatchOption) error {
			data, _ := patch.Data(o)
			_, isCluster := o.(*clusterv1.Cluster)
			lowersTopology := isCluster && !bytes.Contains(data, []byte(unchecked))
			if lowersTopology || (!isCluster && c.refuses) {
				return errors.New("version cannot be decreased")
			}
			return api.Patch(ctx, o, patch, options...)
		}
		api := interceptor.NewClient(w.client(t).(client.WithWatch), interceptor.Funcs{Patch: admit})
		out, err := w.run(t, api, reporttest.Version)
		g.Expect(err != nil).To(Equal(c.refuses), "%s: %v\n%s", name, err, out)
		after, err := readOne(t.Context(), api, w.keys[0])
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect([]string{after.object.Spec.Topology.Version, after.plane.Spec.Version}).To(HaveEach(c.want), name)
		g.Expect(after.object.Annotations).NotTo(HaveKey(unchecked), name)
	}
}
