package health_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/workload/health"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/builder"
)

type check = controlplanev1.HealthCheck

// cluster is a real API server, in which the test stands in for the controllers.
type cluster struct {
	client.WithWatch
	*WithT
	ctx context.Context //nolint:containedctx // that of the test
}

func start(t *testing.T) cluster {
	t.Helper()
	g := NewWithT(t)
	c, err := client.NewWithWatch(apiserver.Start(t, apiserver.Options{}).Config, client.Options{})
	g.Expect(err).NotTo(HaveOccurred())
	return cluster{c, g, t.Context()}
}

func named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: "default", Name: name, Labels: map[string]string{"app": name}}
}

func podsOf(name string) (*metav1.LabelSelector, corev1.PodTemplateSpec) {
	labels := named(name).Labels
	return &metav1.LabelSelector{MatchLabels: labels}, corev1.PodTemplateSpec{
		ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "main", Image: "shop"}}},
	}
}

// add creates an object with its status.
func (c cluster) add(object client.Object) {
	withStatus := object.DeepCopyObject().(client.Object)
	c.Expect(c.Create(c.ctx, object)).To(Succeed())
	withStatus.SetResourceVersion(object.GetResourceVersion())
	c.Expect(c.Status().Update(c.ctx, withStatus)).To(Succeed())
}

func (c cluster) deployment(name string, desired, available int32) {
	selector, template := podsOf(name)
	c.add(&appsv1.Deployment{
		ObjectMeta: named(name), Spec: appsv1.DeploymentSpec{Replicas: &desired, Selector: selector, Template: template},
		Status: appsv1.DeploymentStatus{
			ObservedGeneration: 1, Replicas: desired, UpdatedReplicas: desired, ReadyReplicas: available, AvailableReplicas: available,
			Conditions: []appsv1.DeploymentCondition{{Type: "Available", Status: "True"}, {Type: "Progressing", Status: "False", Reason: "Slow", Message: "secret"}},
		},
	})
}

func (c cluster) daemonSet(name string, desired, available int32) {
	selector, template := podsOf(name)
	c.add(&appsv1.DaemonSet{
		ObjectMeta: named(name), Spec: appsv1.DaemonSetSpec{Selector: selector, Template: template},
		Status: appsv1.DaemonSetStatus{ObservedGeneration: 1, DesiredNumberScheduled: desired, UpdatedNumberScheduled: desired, NumberAvailable: available},
	})
}

func problem(ctx context.Context, c client.Reader, one check) string {
	failing, _ := health.Read(ctx, c, []check{one})
	if len(failing) == 0 {
		return ""
	}
	return failing[0].Problem
}

func TestChecks(t *testing.T) {
	c := start(t)
	c.deployment("web", 2, 2)
	c.deployment("half", 2, 1)
	c.deployment("down", 1, 0)
	c.deployment("idle", 0, 0)
	c.deployment("edited", 2, 2)
	c.Expect(c.Patch(c.ctx, &appsv1.Deployment{ObjectMeta: named("edited")}, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"replicas":1}}`)))).To(Succeed())
	c.daemonSet("agent", 3, 2)
	c.daemonSet("nowhere", 0, 0)
	selector, template := podsOf("db")
	c.add(&appsv1.StatefulSet{
		ObjectMeta: named("db"), Spec: appsv1.StatefulSetSpec{Selector: selector, Template: template},
		Status: appsv1.StatefulSetStatus{ObservedGeneration: 1, Replicas: 1, UpdatedReplicas: 1, ReadyReplicas: 1},
	})
	c.add(builder.Node("n"))
	for i := range 51 {
		c.Expect(c.Create(c.ctx, &corev1.ConfigMap{ObjectMeta: named(fmt.Sprint("many-", i))})).To(Succeed())
	}
	labeled := func(app string) *metav1.LabelSelector {
		return &metav1.LabelSelector{MatchLabels: map[string]string{"app": app}}
	}
	for _, tc := range []struct {
		check check
		want  string
	}{
		{check{Kind: "Deployment", Namespace: "default", ObjectName: "web"}, ""},
		{check{Kind: "Deployment", Selector: labeled("web")}, ""},
		{check{Kind: "Deployment", ObjectName: "idle"}, "Deployment default/idle has 0 replicas"},
		{check{Kind: "Deployment", ObjectName: "half"}, "Deployment default/half has 1 of 2 pods available"},
		{check{Kind: "Deployment", ObjectName: "half", MaxUnavailable: 1}, ""},
		{check{Kind: "Deployment", ObjectName: "down", MaxUnavailable: 1}, "Deployment default/down has 0 of 1 pods available"},
		{check{Kind: "Deployment", ObjectName: "edited"}, "Deployment default/edited has no status for its current spec"},
		{check{Kind: "Deployment", Selector: &metav1.LabelSelector{}}, "Deployment default/down has 0 of 1 pods available"},
		{check{Kind: "Deployment", Namespace: "other", ObjectName: "web"}, "there is no Deployment web in namespace other"},
		{check{Kind: "Deployment", Selector: labeled("wbe")}, "there is no Deployment with the labels app=wbe"},
		{check{Kind: "StatefulSet", ObjectName: "db"}, "StatefulSet default/db has 0 of 1 pods available"},
		{check{Kind: "DaemonSet", ObjectName: "agent"}, "DaemonSet default/agent has 2 of 3 pods available"},
		{check{Kind: "DaemonSet", ObjectName: "agent", MaxUnavailable: 1}, ""},
		{check{Kind: "DaemonSet", ObjectName: "nowhere"}, "DaemonSet default/nowhere matches no Node"},
		{check{Kind: "Deployment", ObjectName: "half", Condition: "Available"}, ""},
		{check{Kind: "Deployment", ObjectName: "edited", Condition: "Available"}, "Deployment default/edited has no status for its current spec"},
		{check{Kind: "Deployment", ObjectName: "web", Condition: "Progressing"}, "Deployment default/web has the condition Progressing=False (Slow)"},
		{check{APIVersion: "v1", Kind: "Node", ObjectName: "n", Condition: "Ready"}, ""},
		{check{APIVersion: "v1", Kind: "Node", ObjectName: "n", Condition: "ready"}, "Node n has no condition ready"},
		{check{APIVersion: "example.com/v1", Kind: "Shop", ObjectName: "s", Condition: "Ready"}, "the workload cluster has no kind Shop in example.com/v1"},
		{
			check{APIVersion: "v1", Kind: "ConfigMap", Namespace: "default", Selector: &metav1.LabelSelector{}, Condition: "Ready"},
			"the check selects more than 50 objects: use a narrower selector",
		},
	} {
		if got := problem(c.ctx, c, tc.check); got != tc.want {
			t.Errorf("%+v: got %q, want %q", tc.check, got, tc.want)
		}
	}

	web := check{Kind: "Deployment", ObjectName: "web"}
	withoutPods := interceptor.NewClient(c, interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
		if _, ofPods := list.(*corev1.PodList); ofPods {
			return errors.New("timeout")
		}
		return c.List(ctx, list, options...)
	}})
	c.Expect(problem(c.ctx, withoutPods, web)).To(Equal("the pods of Deployment default/web can't be read: timeout"))

	_, calm := health.Read(c.ctx, c, []check{web})
	_, template = podsOf("web")
	c.add(&corev1.Pod{ObjectMeta: named("web"), Spec: template.Spec, Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{
		Name: "main", RestartCount: 5, LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "OOMKilled", ExitCode: 137}},
	}}}})
	_, crashed := health.Read(c.ctx, c, []check{web})
	c.Expect(crashed.Digest()).NotTo(Equal(calm.Digest()))
	c.Expect(crashed.Last()).To(Equal("container main of pod default/web (restart 5, OOMKilled with exit code 137)"))
}
