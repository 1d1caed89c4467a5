package rollout

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/operate"
	"github.com/drover-project/drover/internal/plugin/screen"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/builder"
	"github.com/drover-project/drover/test/support/reporttest"
)

var target, _ = version.Parse(reporttest.Version)

func TestOwners(t *testing.T) {
	managed := func(manager string, operation metav1.ManagedFieldsOperationType, field string) metav1.ObjectMeta {
		return metav1.ObjectMeta{ManagedFields: []metav1.ManagedFieldsEntry{{Manager: manager, Operation: operation, FieldsV1: metav1.NewFieldsV1(`{"f:spec":{"f:` + field + `":{}}}`)}}}
	}
	flux := map[string]string{"kustomize.toolkit.fluxcd.io/name": "all", "kustomize.toolkit.fluxcd.io/namespace": "flux"}
	for _, c := range []struct {
		meta metav1.ObjectMeta
		want string
	}{
		{metav1.ObjectMeta{Labels: flux}, "Flux's Kustomization flux/all"},
		{metav1.ObjectMeta{Labels: flux, Annotations: map[string]string{"kustomize.toolkit.fluxcd.io/ssa": "merge"}}, "Flux's Kustomization flux/all"},
		{metav1.ObjectMeta{Labels: flux, Annotations: map[string]string{"kustomize.toolkit.fluxcd.io/reconcile": "disabled"}}, ""},
		{metav1.ObjectMeta{Labels: map[string]string{"helm.toolkit.fluxcd.io/name": "prod", "helm.toolkit.fluxcd.io/namespace": "shop"}}, "HelmRelease shop/prod"},
		{metav1.ObjectMeta{Annotations: map[string]string{"meta.helm.sh/release-name": "prod", "meta.helm.sh/release-namespace": "shop"}}, "Helm release shop/prod"},
		{metav1.ObjectMeta{Annotations: map[string]string{"argocd.argoproj.io/tracking-id": "fleet:group/Kind:shop/prod"}}, "Argo CD's Application fleet"},
		{managed("argocd-controller", "Update", "version"), "the tool argocd-controller"},
		{managed("crossplane", "Apply", "version"), "the tool crossplane"},
		{managed("crossplane", "Apply", "replicas"), ""},
		{managed("kubectl", "Apply", "version"), ""},
		{managed("kubectl-client-side-apply", "Update", "version"), ""},
		{managed("clusterctl", "Update", "version"), ""},
	} {
		got := field{object: &clusterv1.Cluster{ObjectMeta: c.meta}, path: []string{"spec", "version"}}.instruction(target)
		if !strings.HasSuffix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%+v: got %q, want %q", c.meta, got, c.want)
		}
	}
}

// world contains clusters whose servers are settled at a version.
type world struct {
	objects []client.Object
	keys    []client.ObjectKey
	// writes are the names of the objects that were changed, in order.
	writes []string
	// blocked is the cluster whose check fails.
	blocked string
	// last is the client of the last command.
	last client.Client
}

func (w *world) cluster(name, runs, order string) *clusterv1.Cluster {
	p := reporttest.Healthy(time.Now(), "shop", name, "a")
	p.ControlPlane.Version, p.Machines[0].Version = runs, runs
	p.Report()
	c := builder.Cluster("shop", name, p.Object.Name)
	c.UID, p.Object.UID = "cluster", "plane"
	p.Object.Annotations = map[string]string{"rke2.controlplane.cluster.x-k8s.io/rollout-order": order}
	w.objects, w.keys = append(w.objects, c, p.Object), append(w.keys, client.ObjectKeyFromObject(c))
	return c
}

func (w *world) workers(c *clusterv1.Cluster, name, runs string) *clusterv1.MachineDeployment {
	d := &clusterv1.MachineDeployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name, UID: types.UID(name), Labels: map[string]string{clusterv1.ClusterNameLabel: c.Name}}}
	d.Spec.ClusterName, d.Spec.Template.Spec.Version = c.Name, runs
	if c.Spec.Topology.IsDefined() {
		d.Labels[clusterv1.ClusterTopologyOwnedLabel], d.Labels[clusterv1.ClusterTopologyMachineDeploymentNameLabel] = "", name
	}
	w.objects = append(w.objects, d)
	return d
}

func (w *world) client(t *testing.T) client.Client {
	scheme, err := apiserver.Scheme()
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	record := func(ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, options ...client.PatchOption) error {
		if err := c.Patch(ctx, o, patch, options...); err != nil || len(options) > 0 {
			return err
		}
		w.writes = append(w.writes, o.GetName())
		o.SetGeneration(o.GetGeneration() + 1) // as an API server does
		return c.Update(ctx, o)
	}
	return fake.NewClientBuilder().WithScheme(scheme).WithObjects(w.objects...).WithInterceptorFuncs(interceptor.Funcs{Patch: record}).Build()
}

// upgrade runs the command with --yes --no-wait.
func (w *world) upgrade(t *testing.T) (string, error) {
	var out bytes.Buffer
	w.last = w.client(t)
	u := &Upgrade{
		Client:  w.last,
		Console: operate.NewConsole(nil, &out), Yes: true, NoWait: true,
		Checks: check.Options{Target: target, Skip: slices.DeleteFunc(check.Names(), func(name string) bool { return name == string(check.WorkerSkew) })},
	}
	u.Gather = func(_ context.Context, keys []client.ObjectKey) (all []check.Facts) {
		for _, key := range keys {
			kubelets := map[string][]string{}
			if key.Name == w.blocked {
				kubelets["v1.20.0"] = []string{"old"}
			}
			all = append(all, check.Facts{Namespace: key.Namespace, Name: key.Name, Kubelets: model.Known(kubelets, time.Now())})
		}
		return all
	}
	err := u.Run(t.Context(), w.keys)
	return out.String(), err
}

func TestManyClustersGetTheVersionTogetherOrNotAtAll(t *testing.T) {
	g, w := NewWithT(t), &world{blocked: "z-canary"}
	w.cluster("a-prod", reporttest.OldVersion, "10")
	w.cluster("z-canary", reporttest.OldVersion, "1")
	w.cluster("done", reporttest.Version, "5")
	out, err := w.upgrade(t)
	g.Expect(err).To(MatchError(ErrNeedsOperator), out)
	g.Expect(w.writes).To(BeEmpty())

	w.blocked = ""
	out, err = w.upgrade(t)
	g.Expect(err).NotTo(HaveOccurred(), out)
	g.Expect(w.writes).To(Equal([]string{"z-canary-cp", "a-prod-cp"}))
	g.Expect(out).To(ContainSubstring("1 of 3 clusters have v1.36.3+rke2r1."))
}

func TestGroupsGetAConsentAndNoVersion(t *testing.T) {
	const follows = controlplanev1.FollowServersAnnotation
	g, w := NewWithT(t), &world{}
	c := w.cluster("prod", reporttest.OldVersion, "1")
	for name, runs := range map[string]string{"a-later": "v1.36.4+rke2r1", "b-none": "", "c-first": reporttest.OldVersion, "d-second": reporttest.OldVersion} {
		w.workers(c, name, runs)
	}
	w.workers(c, "e-never", reporttest.OldVersion).SetAnnotations(map[string]string{follows: controlplanev1.FollowNever})
	w.workers(c, "f-always", reporttest.OldVersion).SetAnnotations(map[string]string{follows: controlplanev1.FollowAlways})
	out, err := w.upgrade(t)
	g.Expect(err).NotTo(HaveOccurred(), out)
	g.Expect(w.writes).To(Equal([]string{"c-first", "d-second", "prod-cp"}))
	g.Expect(out).To(And(ContainSubstring("has the later version"), ContainSubstring("has no version"), ContainSubstring("update your manifests")))
	d := &clusterv1.MachineDeployment{}
	g.Expect(w.last.Get(t.Context(), client.ObjectKey{Namespace: "shop", Name: "c-first"}, d)).To(Succeed())
	g.Expect(d.Spec.Template.Spec.Version).To(Equal(reporttest.OldVersion))
	g.Expect(d.Annotations).To(Equal(map[string]string{follows: reporttest.Version}))
}

func TestAMistypedNeverIsNotOverwritten(t *testing.T) {
	g, w := NewWithT(t), &world{}
	w.workers(w.cluster("prod", reporttest.OldVersion, "1"), "gpu", reporttest.OldVersion).SetAnnotations(map[string]string{controlplanev1.FollowServersAnnotation: "never"})
	_, err := w.upgrade(t)
	g.Expect(err).To(MatchError(ContainSubstring(`MachineDeployment gpu of cluster shop/prod has the invalid annotation follow-servers="never"`)))
	g.Expect(w.writes).To(BeEmpty())
}

func TestTopology(t *testing.T) {
	const otherBuild = "v1.36.3+rke2r0"
	for _, c := range []struct {
		name, topology, workers, annotation string
		want                                []string
	}{
		{"the Cluster gets the version", reporttest.OldVersion, reporttest.OldVersion, "", []string{"prod"}},
		{"Cluster API upgrades the workers", reporttest.Version, reporttest.OldVersion, "", nil},
		{"Cluster API does not for another rke2rN", reporttest.Version, otherBuild, "", []string{"second"}},
		{"an earlier group is deferred", reporttest.Version, otherBuild, clusterv1.ClusterTopologyDeferUpgradeAnnotation, []string{"second"}},
		{"an earlier group holds the sequence", reporttest.Version, otherBuild, clusterv1.ClusterTopologyHoldUpgradeSequenceAnnotation, nil},
	} {
		g, w := NewWithT(t), &world{}
		cluster := w.cluster("prod", c.topology, "1")
		cluster.Spec.Topology = clusterv1.Topology{ClassRef: clusterv1.ClusterClassRef{Name: "class"}, Version: c.topology}
		cluster.Spec.Topology.Workers.MachineDeployments = []clusterv1.MachineDeploymentTopology{
			{Name: "first", Metadata: clusterv1.ObjectMeta{Annotations: map[string]string{c.annotation: ""}}}, {Name: "second"},
		}
		w.workers(cluster, "second", c.workers)
		out, err := w.upgrade(t)
		g.Expect(err).NotTo(HaveOccurred(), out)
		g.Expect(w.writes).To(Equal(c.want), c.name)
	}
}

func TestASettledClusterIsDoneOnlyWithItsWorkers(t *testing.T) {
	const follows, followed = controlplanev1.FollowServersAnnotation, controlplanev1.FollowedVersionAnnotation
	for name, c := range map[string]struct {
		runs    string
		marks   map[string]string
		want    stage
		message string
	}{
		"has the version":    {reporttest.Version, nil, done, ""},
		"set back meanwhile": {reporttest.OldVersion, map[string]string{followed: reporttest.Version}, stopped, "was set back"},
		"a later version":    {"v1.36.4+rke2r1", nil, done, "left out"},
		"created later":      {reporttest.OldVersion, nil, done, "left out"},
		"an older manager":   {reporttest.OldVersion, map[string]string{follows: reporttest.Version}, needsOperator, "upgrade Drover"},
	} {
		g, w := NewWithT(t), &world{}
		w.workers(w.cluster("prod", reporttest.Version, "1"), "workers", c.runs).SetAnnotations(c.marks)
		u := &Upgrade{Client: w.client(t), Checks: check.Options{Target: target}}
		clusters, err := readWithWorkers(t.Context(), u.Client, w.keys)
		g.Expect(err).NotTo(HaveOccurred())
		p, err := u.progressOf(t.Context(), clusters[0], false)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(p.stage).To(Equal(c.want), name)
		g.Expect(p.message).To(ContainSubstring(c.message), name)
	}
}

func TestTheTableFitsTheTerminalAndKeepsWhatHappens(t *testing.T) {
	g := NewWithT(t)
	p := progress{cluster: &cluster{}, stage: upgradingWorkers, message: strings.Repeat("a long message ", 12) + "with its cause"}
	for i := range 100 {
		m := clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprintf("%s-%02d", strings.Repeat("long", 15), i)}}
		if i != 77 {
			m.Status.NodeRef.Name = "node"
		}
		p.machines = append(p.machines, m)
	}
	var out bytes.Buffer
	console := operate.NewConsole(nil, &out)
	console.Size = func() (int, int) { return 80, 24 }
	v := newView(console, target)
	v.show([]progress{p}, nil)
	lines := strings.Split(strings.TrimPrefix(out.String(), "\r\x1b[J"), "\n")
	g.Expect(lines).To(HaveLen(23))
	g.Expect(lines).To(HaveEach(WithTransform(screen.Width, BeNumerically("<=", 80))))
	g.Expect(out.String()).To(And(MatchRegexp(`long-77 +worker +- +creating the host`), ContainSubstring("more\n"), HaveSuffix("with its cause\n")))

	out.Reset()
	p.message = "short"
	v.show([]progress{p}, nil)
	g.Expect(strings.Count(out.String(), "\x1b[A")).To(Equal(22))
}
