package health_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/health"
)

// numbers are those of a status.
type numbers struct{ desired, current, updated, available int32 }

const complete, advancing = "NewReplicaSetAvailable", "ReplicaSetUpdated"

func deployment(n numbers, reason string, changes ...func(*appsv1.Deployment)) *appsv1.Deployment {
	d := &appsv1.Deployment{ObjectMeta: named("web"), Status: appsv1.DeploymentStatus{
		Replicas: n.current, UpdatedReplicas: n.updated, AvailableReplicas: n.available,
		Conditions: []appsv1.DeploymentCondition{{Type: "Available", Status: "True"}, {Type: "Progressing", Reason: reason}},
	}}
	d.Spec.Replicas, d.Spec.ProgressDeadlineSeconds = &n.desired, new(int32(600))
	d.Spec.Strategy.RollingUpdate = &appsv1.RollingUpdateDeployment{MaxUnavailable: new(intstr.FromString("25%"))}
	d.Spec.Selector, d.Spec.Template = podsOf("web")
	for _, change := range changes {
		change(d)
	}
	return d
}

func daemonSet(n numbers, strategy appsv1.DaemonSetUpdateStrategyType) *appsv1.DaemonSet {
	d := &appsv1.DaemonSet{ObjectMeta: named("web"), Status: appsv1.DaemonSetStatus{
		DesiredNumberScheduled: n.desired, CurrentNumberScheduled: n.current, UpdatedNumberScheduled: n.updated, NumberAvailable: n.available,
	}}
	d.Annotations, d.Spec.UpdateStrategy.Type = map[string]string{appsv1.DeprecatedTemplateGeneration: "2"}, strategy
	d.Spec.Selector, d.Spec.Template = podsOf("web")
	return d
}

// statefulSet has the update revision 2. A negative partition stands for OnDelete.
func statefulSet(n numbers, currentRevision string, partition int32) *appsv1.StatefulSet {
	s := &appsv1.StatefulSet{ObjectMeta: named("web"), Status: appsv1.StatefulSetStatus{
		Replicas: n.current, UpdatedReplicas: n.updated, AvailableReplicas: n.available, CurrentRevision: currentRevision, UpdateRevision: "2",
	}}
	s.Spec.Replicas, s.Spec.UpdateStrategy.Type = &n.desired, appsv1.OnDeleteStatefulSetStrategyType
	if partition >= 0 {
		s.Spec.UpdateStrategy = appsv1.StatefulSetUpdateStrategy{Type: "RollingUpdate", RollingUpdate: &appsv1.RollingUpdateStatefulSetStrategy{Partition: &partition}}
	}
	s.Spec.Selector, s.Spec.Template = podsOf("web")
	return s
}

// world returns pods that are ready and of revision 2, except for what their words say. Each pod has a Node of its own.
func world(pods string, objects ...client.Object) client.WithWatch {
	began := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for i, words := range strings.Fields(pods) {
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("n", i)}}
		node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
		pod, revision := &corev1.Pod{ObjectMeta: named("web"), Spec: corev1.PodSpec{NodeName: node.Name}}, "2"
		ready := corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(began.Add(time.Hour))}
		main := corev1.ContainerStatus{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(began)}}}
		for word := range strings.SplitSeq(words, ",") {
			switch word {
			case "old":
				revision = "1"
			case "down":
				ready.Status = corev1.ConditionFalse
			case "starting":
				ready.Status, ready.LastTransitionTime = corev1.ConditionFalse, metav1.NewTime(began.Add(-time.Second))
			case "crashed":
				main.RestartCount = 1
			case "looping":
				main.RestartCount = 3
			case "ofWeb", "ofNeighbour":
				name := map[string]string{"ofWeb": "web-5d4f", "ofNeighbour": "web-canary-5d4f"}[word]
				pod.OwnerReferences = []metav1.OwnerReference{{Kind: "ReplicaSet", Name: name, Controller: new(true)}}
			case "terminating":
				pod.DeletionTimestamp, pod.Finalizers = new(metav1.NewTime(began)), []string{"example.com/keep"}
			case "nodeGone":
				pod.Spec.NodeName = "gone"
			case "nodeDeleted":
				node.DeletionTimestamp, node.Finalizers = new(metav1.NewTime(began)), []string{"wrangler.cattle.io/node"}
			case "nodeOff":
				node.Status.Conditions[0].Status = corev1.ConditionUnknown
			case "ofJob":
				pod.OwnerReferences = []metav1.OwnerReference{{Kind: "Job", Name: "web", Controller: new(true)}}
			}
		}
		pod.Name, pod.Labels[appsv1.StatefulSetRevisionLabel], pod.Labels["pod-template-generation"] = node.Name, revision, revision
		pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{ready}, ContainerStatuses: []corev1.ContainerStatus{main}}
		objects = append(objects, node, pod)
	}
	return fake.NewClientBuilder().WithObjects(objects...).Build()
}

func outcome(ctx context.Context, c client.Reader, one check) string {
	one.Selector = &metav1.LabelSelector{}
	switch failing, _ := health.Read(ctx, c, []check{one}); {
	case len(failing) == 0:
		return "holds"
	case failing[0].Progressing:
		return "waits: " + failing[0].Problem
	case failing[0].Stuck:
		return "stuck: " + failing[0].Problem
	default:
		return "fails: " + failing[0].Problem
	}
}

//nolint:dupword // each word is an item of a list
func TestACheckMeansRolledOut(t *testing.T) {
	paused := func(d *appsv1.Deployment) { d.Spec.Paused = true }
	edited := func(d *appsv1.Deployment) { d.Generation = 2 }
	recreate := func(d *appsv1.Deployment) { d.Spec.Strategy = appsv1.DeploymentStrategy{Type: "Recreate"} }
	const timedOut, rolling, onDelete = "ProgressDeadlineExceeded", "RollingUpdate", "OnDelete"
	for name, c := range map[string]struct {
		object         client.Object
		pods           string
		maxUnavailable int32
		want           string
	}{
		"rolled out":                      {deployment(numbers{2, 2, 2, 2}, complete), "ok ok", 0, "holds"},
		"past the deadline":               {deployment(numbers{2, 3, 1, 2}, timedOut), "ok ok down", 1, "stuck"},
		"corrected after the deadline":    {deployment(numbers{2, 3, 1, 2}, timedOut, edited), "ok ok down", 0, "waits"},
		"a new pod beside the old ones":   {deployment(numbers{2, 3, 1, 2}, advancing), "ok ok down", 1, "waits"},
		"an old pod is left":              {deployment(numbers{2, 3, 2, 3}, advancing), "ok ok ok", 0, "waits"},
		"the last new pod":                {deployment(numbers{2, 2, 2, 1}, advancing), "ok down", 1, "waits"},
		"an outage during a rollout":      {deployment(numbers{4, 5, 1, 1}, advancing), "ok down down down down", 0, "fails"},
		"recreated":                       {deployment(numbers{2, 0, 0, 0}, complete, recreate), "terminating terminating", 0, "waits"},
		"paused in a rollout":             {deployment(numbers{2, 3, 1, 3}, "DeploymentPaused", paused), "ok ok ok", 0, "fails"},
		"paused at rest":                  {deployment(numbers{2, 2, 2, 2}, "DeploymentPaused", paused), "ok ok", 0, "holds"},
		"no replicas":                     {deployment(numbers{}, complete), "", 1, "fails"},
		"an evicted pod is excused":       {deployment(numbers{2, 1, 1, 1}, complete), "ok terminating", 1, "holds"},
		"an evicted pod is replaced":      {deployment(numbers{2, 2, 2, 2}, complete), "ok ok terminating", 0, "holds"},
		"the Node is gone":                {deployment(numbers{2, 2, 2, 2}, complete), "nodeGone nodeGone", 1, "fails"},
		"pods of another Deployment":      {deployment(numbers{1, 1, 1, 1}, complete), "ofWeb,nodeGone ofNeighbour", 0, "fails"},
		"a new pod in a crash loop":       {daemonSet(numbers{3, 3, 1, 2}, rolling), "down,looping old old", 1, "fails"},
		"a previous pod in a crash loop":  {daemonSet(numbers{3, 3, 1, 2}, rolling), "ok old,down,looping old", 1, "waits"},
		"OnDelete, an evicted pod":        {statefulSet(numbers{3, 3, 2, 2}, "1", -1), "ok ok terminating,down,nodeOff", 1, "holds"},
		"a finalizer keeps the Node":      {deployment(numbers{2, 2, 2, 2}, complete), "nodeDeleted nodeDeleted", 1, "fails"},
		"the Node is not ready":           {deployment(numbers{2, 2, 2, 2}, complete), "ok nodeOff", 0, "fails"},
		"a lost pod is excused":           {deployment(numbers{2, 2, 2, 2}, complete), "ok nodeOff", 1, "holds"},
		"the status counts a deleted pod": {deployment(numbers{2, 2, 2, 2}, complete), "ok terminating", 0, "fails"},
		"a pod of another owner":          {deployment(numbers{2, 2, 2, 2}, complete), "ok nodeOff ofJob", 0, "fails"},

		"DaemonSet on many Nodes":          {daemonSet(numbers{12, 12, 12, 12}, rolling), strings.Repeat("ok ", 12), 0, "holds"},
		"one of many Nodes is off":         {daemonSet(numbers{12, 12, 12, 12}, rolling), strings.Repeat("ok ", 11) + "nodeOff", 0, "fails"},
		"the only new pod is unavailable":  {daemonSet(numbers{3, 3, 1, 2}, rolling), "down old old", 1, "waits"},
		"the last pod starts":              {daemonSet(numbers{2, 2, 2, 1}, rolling), "ok starting", 0, "waits"},
		"the last pod crashes":             {daemonSet(numbers{2, 2, 2, 1}, rolling), "ok starting,crashed", 0, "fails"},
		"a pod has stopped working":        {daemonSet(numbers{2, 2, 2, 1}, rolling), "ok down", 0, "fails"},
		"OnDelete":                         {daemonSet(numbers{2, 2, 0, 2}, onDelete), "old old", 0, "holds"},
		"OnDelete, the new pod is down":    {daemonSet(numbers{3, 3, 1, 2}, onDelete), "down old old", 1, "fails"},
		"OnDelete, an old pod is down":     {daemonSet(numbers{3, 3, 1, 2}, onDelete), "ok old old,down", 1, "holds"},
		"StatefulSet":                      {statefulSet(numbers{2, 2, 2, 2}, "2", 0), "ok ok", 0, "holds"},
		"between two revisions":            {statefulSet(numbers{2, 2, 1, 1}, "1", 0), "old down", 1, "waits"},
		"the last pod of a revision":       {statefulSet(numbers{2, 2, 2, 1}, "1", 0), "down ok", 1, "waits"},
		"set back, but the bad pod stays":  {statefulSet(numbers{2, 2, 1, 1}, "2", 0), "ok old,down", 1, "waits"},
		"an eviction is no rollout":        {statefulSet(numbers{2, 2, 1, 2}, "2", 0), "ok terminating", 1, "holds"},
		"the status counts an evicted pod": {statefulSet(numbers{2, 2, 1, 2}, "2", 0), "ok terminating", 0, "fails"},
		"the partition is reached":         {statefulSet(numbers{3, 3, 1, 3}, "1", 2), "old old ok", 0, "holds"},
		"the partition is not reached":     {statefulSet(numbers{3, 3, 1, 3}, "1", 1), "old old ok", 0, "waits"},
		"the partition's pod is down":      {statefulSet(numbers{3, 3, 1, 2}, "1", 2), "old old down", 1, "fails"},
		"StatefulSet with OnDelete":        {statefulSet(numbers{2, 2, 0, 2}, "1", -1), "old old", 0, "holds"},
	} {
		kind := strings.TrimPrefix(fmt.Sprintf("%T", c.object), "*v1.")
		if got := outcome(t.Context(), world(c.pods, c.object), check{Kind: kind, MaxUnavailable: c.maxUnavailable}); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: the check %s, want: %s", name, got, c.want)
		}
	}
}

//nolint:dupword // each word is an item of a list
func TestAConditionExcusesNoRolloutAndNoLostPod(t *testing.T) {
	g, available := NewWithT(t), check{Kind: "Deployment", Condition: "Available"}
	g.Expect(outcome(t.Context(), world("ok ok down", deployment(numbers{2, 3, 1, 2}, "ProgressDeadlineExceeded")), available)).
		To(Equal("stuck: Deployment default/web has exceeded its progress deadline, with 1 of 2 pods up-to-date and 2 available"))
	g.Expect(outcome(t.Context(), world("nodeGone nodeGone", deployment(numbers{2, 2, 2, 2}, complete)), available)).
		To(Equal("fails: Deployment default/web has 0 of 2 pods available (not counting 2 terminating or without a ready Node)"))
}

func TestARolloutHidesNoFailure(t *testing.T) {
	g, rollsOut := NewWithT(t), deployment(numbers{2, 3, 1, 2}, advancing)
	all := check{Kind: "Deployment", Selector: &metav1.LabelSelector{}}
	failing, _ := health.Read(t.Context(), world("", rollsOut), []check{all})
	g.Expect(failing).To(ConsistOf(HaveField("Rollouts", ConsistOf(
		model.WorkloadRollout{Object: "Deployment default/web", Revision: "/", StepsLeft: 3, Deadline: 10 * time.Minute}))))
	down := deployment(numbers{2, 2, 2, 1}, complete, func(d *appsv1.Deployment) { d.Name = "zoo" })
	g.Expect(outcome(t.Context(), world("", rollsOut, down), all)).To(Equal("fails: Deployment default/zoo has 1 of 2 pods available"))
}

func TestACheckFailsWithoutItsNodes(t *testing.T) {
	c := interceptor.NewClient(world("ok", deployment(numbers{1, 1, 1, 1}, complete)), interceptor.Funcs{
		Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
			return errors.New("timeout")
		},
	})
	NewWithT(t).Expect(outcome(t.Context(), c, check{Kind: "Deployment"})).To(Equal("fails: the Nodes of the pods can't be read: timeout"))
}
