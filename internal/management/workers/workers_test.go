package workers

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/test/support/builder"
)

const (
	older, otherBuild, target = "v1.35.1+rke2r1", "v1.36.3+rke2r1", "v1.36.3+rke2r2"
	follows, followed         = controlplanev1.FollowServersAnnotation, controlplanev1.FollowedVersionAnnotation
	always                    = controlplanev1.FollowAlways
)

type marks = map[string]string

func deployment(runs string, annotations marks) *clusterv1.MachineDeployment {
	d := &clusterv1.MachineDeployment{ObjectMeta: metav1.ObjectMeta{Name: "group", Annotations: annotations}}
	d.Spec.Template.Spec.Version = runs
	return d
}

func TestCourseOfAGroup(t *testing.T) {
	flux := func(d *clusterv1.MachineDeployment) {
		d.Labels = marks{"kustomize.toolkit.fluxcd.io/name": "all", "kustomize.toolkit.fluxcd.io/namespace": "flux"}
	}
	inGit := func(d *clusterv1.MachineDeployment) {
		d.ManagedFields = []metav1.ManagedFieldsEntry{{
			Manager: "kustomize-controller", Operation: metav1.ManagedFieldsOperationApply,
			FieldsV1: metav1.NewFieldsV1(`{"f:spec":{"f:template":{"f:spec":{"f:version":{}}}}}`),
		}}
	}
	ofTopology := func(d *clusterv1.MachineDeployment) { d.Labels = marks{clusterv1.ClusterTopologyOwnedLabel: ""} }
	for name, c := range map[string]struct {
		runs   string
		marks  marks
		change func(*clusterv1.MachineDeployment)
		want   Course
	}{
		"has the version":                   {runs: target, want: HasVersion},
		"no consent":                        {runs: older, want: LacksConsent},
		"a consent for another version":     {runs: older, marks: marks{follows: otherBuild}, want: LacksConsent},
		"a mistyped consent":                {runs: older, marks: marks{follows: "never"}, want: InvalidConsent},
		"a consent for the version":         {runs: older, marks: marks{follows: target}, want: ByDrover},
		"a standing consent":                {runs: older, marks: marks{follows: always, followed: older}, want: ByDrover},
		"never":                             {runs: older, marks: marks{follows: controlplanev1.FollowNever}, want: LeftOut},
		"never, with the version":           {runs: target, marks: marks{follows: controlplanev1.FollowNever}, want: LeftOut},
		"no version":                        {want: LeftOut},
		"a later version":                   {runs: "v1.36.4+rke2r1", marks: marks{follows: always}, want: LeftOut},
		"Git has the object":                {runs: older, marks: marks{follows: target}, change: flux, want: OwnedByTool},
		"Git leaves the version out":        {runs: older, marks: marks{follows: always}, change: flux, want: ByDrover},
		"Git has the version":               {runs: older, marks: marks{follows: always}, change: inGit, want: OwnedByTool},
		"set back":                          {runs: older, marks: marks{follows: always, followed: target}, want: SetBack},
		"set back in Git":                   {runs: older, marks: marks{follows: always, followed: target}, change: inGit, want: SetBack},
		"a topology":                        {runs: older, change: ofTopology, want: ByTopology},
		"a topology ignores Never":          {runs: older, marks: marks{follows: controlplanev1.FollowNever}, change: ofTopology, want: ByTopology},
		"a topology and only another build": {runs: otherBuild, marks: marks{follows: always}, change: ofTopology, want: ByDrover},
	} {
		d := deployment(c.runs, c.marks)
		if c.change != nil {
			c.change(d)
		}
		parsed, _ := version.Parse(target)
		if got, reason := OfDeployment(d).CourseTo(parsed, &clusterv1.Topology{}); got != c.want {
			t.Errorf("%s: course %d (%s), want %d", name, got, reason, c.want)
		}
	}
}

func TestAMissingVersionChangesNoWorker(t *testing.T) {
	g, group := NewWithT(t), OfDeployment(deployment("", marks{follows: always}))
	worker := func(runs string, age time.Duration, hasStarted bool) clusterv1.Machine {
		m := clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{
			Labels: marks{clusterv1.MachineDeploymentNameLabel: "group"}, CreationTimestamp: metav1.NewTime(time.Now().Add(-age)),
		}}
		m.Spec.Version = runs
		if hasStarted {
			m.Spec.Bootstrap.DataSecretName = new("data")
		}
		return m
	}
	g.Expect(group.MissingVersion([]clusterv1.Machine{worker("", 0, false)}, target)).To(Equal(target))
	g.Expect(group.MissingVersion([]clusterv1.Machine{worker(otherBuild, time.Minute, true), worker(older, time.Hour, true)}, target)).To(Equal(otherBuild))
	g.Expect(group.MissingVersion([]clusterv1.Machine{worker("", time.Hour, true)}, target)).To(BeEmpty())
	g.Expect(OfDeployment(deployment("", nil)).MissingVersion(nil, target)).To(BeEmpty())
}

func TestBothAnnotationsProtectInBothPlaces(t *testing.T) {
	g := NewWithT(t)
	g.Expect(Worker{Machine: &clusterv1.Machine{}, Node: builder.Node("w")}.Protected()).To(BeEmpty())
	for _, key := range []string{controlplanev1.SkipRestartAnnotation, controlplanev1.SkipRotationAnnotation} {
		meta := metav1.ObjectMeta{Annotations: marks{key: ""}}
		g.Expect(Worker{Machine: &clusterv1.Machine{ObjectMeta: meta}, Node: builder.Node("w")}.Protected()).NotTo(BeEmpty(), key)
		g.Expect(Worker{Machine: &clusterv1.Machine{}, Node: &corev1.Node{ObjectMeta: meta}}.Protected()).NotTo(BeEmpty(), key)
	}
}

func TestOnlyTheCordonOfSomeoneElseHoldsAWorker(t *testing.T) {
	g, w := NewWithT(t), Worker{Node: builder.Node("w")}
	w.Node.Spec.Unschedulable = true
	g.Expect(w.Unfit()).To(ContainSubstring("is cordoned"))
	w.Node.Annotations = marks{controlplanev1.CordonedAnnotation: "change"}
	g.Expect(w.Unfit()).To(BeEmpty())
}

func TestARestartAndAWaitShareTheProtectionFromHealthChecks(t *testing.T) {
	const skips = clusterv1.MachineSkipRemediationAnnotation
	g, m := NewWithT(t), &clusterv1.Machine{}
	SkipRemediation(&m.ObjectMeta, "restart")
	SetNodeWait(m, NodeWait{})
	AllowRemediation(&m.ObjectMeta, "restart")
	g.Expect(m.Annotations).To(HaveKey(skips))
	EndNodeWait(m)
	g.Expect(m.Annotations).To(BeEmpty())

	m.Annotations[skips] = "of a user"
	SetNodeWait(m, NodeWait{})
	EndNodeWait(m)
	g.Expect(m.Annotations).To(Equal(marks{skips: "of a user"}))
}

func TestInstancesOfAPoolAreNoWorkers(t *testing.T) {
	g, pool := NewWithT(t), &clusterv1.MachinePool{}
	pool.Spec.Replicas, pool.Status.AvailableReplicas = new(int32(2)), new(int32(2))
	joined := func(n int32) *Group {
		pool.Status.NodeRefs = make([]corev1.ObjectReference, n)
		//nolint:staticcheck // Cluster API writes the deprecated count
		pool.Status.Deprecated = &clusterv1.MachinePoolDeprecatedStatus{V1Beta1: &clusterv1.MachinePoolV1Beta1DeprecatedStatus{ReadyReplicas: n}}
		return OfPool(pool)
	}
	g.Expect(joined(0).IsUnavailable()).To(BeTrue())
	g.Expect(joined(1).IsUnderWay(nil)).To(BeTrue())
	g.Expect(joined(2).IsUnderWay(nil)).To(BeFalse())
}

func TestNoRolloutWaitsForAUserToDeleteMachines(t *testing.T) {
	g, d := NewWithT(t), deployment(target, nil)
	outdated := []clusterv1.Machine{{ObjectMeta: metav1.ObjectMeta{Labels: marks{clusterv1.MachineDeploymentNameLabel: "group"}}}}
	g.Expect(OfDeployment(d).IsUnderWay(outdated)).To(BeTrue())
	d.Spec.Rollout.Strategy.Type = clusterv1.OnDeleteMachineDeploymentStrategyType
	g.Expect(OfDeployment(d).IsUnderWay(outdated)).To(BeFalse())
}
