package charts_test

import (
	"testing"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/charts"
)

// site is a cluster with one chart that is rolled out. The pod belongs to the Job, the DaemonSet and the Deployment.
type site struct {
	reader  charts.Reader
	chart   *unstructured.Unstructured
	content *corev1.ConfigMap
	job     *batchv1.Job
	set     *appsv1.DaemonSet
	dns     *appsv1.Deployment
	pod     *corev1.Pod
	node    *corev1.Node
	// records has the status of Helm's revisions.
	records map[string]string
}

func newSite(name string) *site {
	meta := func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, Name: name, Labels: map[string]string{"app": "net"}}
	}
	selector := &metav1.LabelSelector{MatchLabels: map[string]string{"app": "net"}}
	s := &site{
		chart:   &unstructured.Unstructured{Object: map[string]any{"apiVersion": "helm.cattle.io/v1", "kind": "HelmChart", "spec": map[string]any{"chartContent": "new"}}},
		content: &corev1.ConfigMap{ObjectMeta: meta("chart-content-" + name), Data: map[string]string{name + ".tgz.base64": "new"}},
		job:     &batchv1.Job{ObjectMeta: meta("helm-install-" + name), Spec: batchv1.JobSpec{Selector: selector}, Status: batchv1.JobStatus{Succeeded: 1}},
		set: &appsv1.DaemonSet{ObjectMeta: meta("net"), Spec: appsv1.DaemonSetSpec{Selector: selector}, Status: appsv1.DaemonSetStatus{
			DesiredNumberScheduled: 3, UpdatedNumberScheduled: 3, NumberAvailable: 3,
		}},
		dns: &appsv1.Deployment{ObjectMeta: meta("dns"), Spec: appsv1.DeploymentSpec{Selector: selector, Replicas: ptr.To[int32](2)}, Status: appsv1.DeploymentStatus{
			Replicas: 2, UpdatedReplicas: 2, AvailableReplicas: 2,
		}},
		pod:  &corev1.Pod{ObjectMeta: meta("net-a"), Spec: corev1.PodSpec{NodeName: "a"}},
		node: &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "a"}},

		records: map[string]string{"8": "superseded", "9": "deployed"},
	}
	s.pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	s.set.Annotations = map[string]string{"meta.helm.sh/release-name": name}
	s.dns.Annotations = s.set.Annotations
	s.chart.SetNamespace(metav1.NamespaceSystem)
	s.chart.SetName(name)
	s.chart.SetAnnotations(map[string]string{"helm.cattle.io/chart-url": "https://example.com/chart.tgz"})
	return s
}

func (s *site) pending(t *testing.T) (name, problem string) {
	t.Helper()
	chart := s.read(t)
	return chart.Name, chart.Problem
}

func (s *site) read(t *testing.T) model.PendingChart {
	t.Helper()
	cluster := fake.NewClientBuilder().WithObjects(s.chart, s.content, s.job, s.set, s.dns, s.pod, s.node, record("another", "20", "deployed"))
	for revision, status := range s.records {
		cluster.WithObjects(record(s.chart.GetName(), revision, status))
	}
	s.reader.Client = cluster.Build()
	return ptr.Deref(s.reader.Pending(t.Context()), model.PendingChart{})
}

// record returns the Secret in which Helm keeps a revision.
func record(chart, revision, status string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{
		Namespace: metav1.NamespaceSystem, Name: "sh.helm.release.v1." + chart + ".v" + revision,
		Labels: map[string]string{"owner": "helm", "name": chart, "version": revision, "status": status},
	}}
}

func halfInstalled(s *site) { s.records["10"] = "failed" }
func uninstalled(s *site)   { s.records = nil }

func lacksImage(s *site) {
	s.pod.Status = corev1.PodStatus{InitContainerStatuses: []corev1.ContainerStatus{{State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}}}}}
}

func unschedulable(s *site) {
	s.pod.Spec.NodeName = ""
	s.pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable}}
}

func installs(s *site)  { s.job.Status.Succeeded = 0 }
func rollsOut(s *site)  { s.set.Status.UpdatedNumberScheduled = 1 }
func airGapped(s *site) { s.reader.AirGapped = true }
func onAServer(s *site) { s.node.Labels = map[string]string{workload.ControlPlaneRoleLabel: "true"} }
func nodeIsOff(s *site) {
	s.pod.Status = corev1.PodStatus{}
	s.node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionUnknown}}
}

// helmFails leaves the pod as the kubelet does between two attempts.
func helmFails(s *site) {
	installs(s)
	onAServer(s)
	s.pod.Labels["helmcharts.helm.cattle.io/chart"] = s.chart.GetName()
	s.pod.Status = corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{
		State:                corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}},
		LastTerminationState: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1}},
	}}}
}

func helmRunsAgain(s *site) {
	s.pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
}

func bootstraps(s *site)   { s.pod.Spec.HostNetwork = true }
func ownIsOld(s *site)     { s.reader.TooOld = []string{"a"} }
func anotherIsOld(s *site) { s.reader.TooOld = []string{"b"} }
func isToReplace(s *site)  { s.reader.ToReplace = []string{"a"} }
func dnsRollsOut(s *site) {
	s.dns.Status = appsv1.DeploymentStatus{Replicas: 3, UpdatedReplicas: 2, AvailableReplicas: 1}
}

func TestPendingChart(t *testing.T) {
	type changes = []func(*site)
	const pulling = "DaemonSet kube-system/net has 1 of 3 pods up-to-date and available: pod net-a is not ready on Node a (ImagePullBackOff)"
	const unready = "Job kube-system/helm-install-rke2-cilium has not completed: pod net-a is not ready on Node a"
	const blocked = "; Job kube-system/helm-install-rke2-cilium can't change the chart while it asks a server with the previous release"
	const broken = "Job kube-system/helm-install-rke2-cilium has failed, and Helm has no deployed release of the chart"
	const failing = unready + " (CrashLoopBackOff)"
	for name, c := range map[string]struct {
		changes changes
		want    string
	}{
		"rolled out":                     {},
		"the Job is of previous content": {changes{func(s *site) { s.content.Data["rke2-cilium.tgz.base64"] = "previous" }}, "the Helm controller of RKE2 has not begun to install the chart"},
		"the Job is being replaced":      {changes{func(s *site) { s.job.Name = "other" }}, "Job kube-system/helm-install-rke2-cilium does not exist"},
		"the Job runs":                   {changes{installs}, "Job kube-system/helm-install-rke2-cilium has not completed"},
		"no Node can run the Job":        {changes{installs, unschedulable}, ""},
		"Helm fails on an old server":    {changes{helmFails, bootstraps, ownIsOld}, ""},
		"Helm fails on a new server":     {changes{helmFails, bootstraps, anotherIsOld}, failing},
		"Helm may ask an old server":     {changes{helmFails, anotherIsOld}, ""},
		"the Job hides the failure":      {changes{halfInstalled}, `Job kube-system/helm-install-rke2-cilium has ended, but Helm's newest release of the chart has the status "failed"`},
		"the Job hides the removal":      {changes{uninstalled}, "Job kube-system/helm-install-rke2-cilium has ended, but Helm has no deployed release of the chart"},
		"Helm has failed halfway":        {changes{helmFails, anotherIsOld, halfInstalled}, broken},
		"Helm has removed the chart":     {changes{helmFails, bootstraps, ownIsOld, uninstalled}, broken},
		"the chart has another namespace": {changes{helmFails, anotherIsOld, func(s *site) {
			s.chart.Object["spec"] = map[string]any{"chartContent": "new", "targetNamespace": "other"}
		}}, broken},
		"no server is too old":            {changes{helmFails}, failing},
		"Helm runs again":                 {changes{helmFails, helmRunsAgain, anotherIsOld}, unready},
		"Helm has never run":              {changes{helmFails, lacksImage, bootstraps, ownIsOld}, unready + " (ImagePullBackOff)"},
		"a failed Job excuses no rollout": {changes{helmFails, ownIsOld, func(s *site) { s.set.Generation = 2 }}, "the rollout of DaemonSet kube-system/net has not begun" + blocked},
		"an evicted pod remains":          {changes{dnsRollsOut, func(s *site) { s.pod.Status = corev1.PodStatus{Phase: corev1.PodFailed} }}, "Deployment kube-system/dns has 1 of 2 pods up-to-date and available"},
		"a Deployment rolls out":          {changes{dnsRollsOut}, "Deployment kube-system/dns has 1 of 2 pods up-to-date and available"},
		"a Deployment is paused":          {changes{dnsRollsOut, func(s *site) { s.dns.Spec.Paused = true }}, ""},
		"a Deployment only lacks a pod":   {changes{func(s *site) { s.dns.Status.AvailableReplicas = 1 }}, ""},
		"on a server that is replaced":    {changes{rollsOut, lacksImage, airGapped, onAServer, isToReplace}, ""},
		"the same with a registry":        {changes{rollsOut, lacksImage, onAServer, isToReplace}, pulling},
		"the status is old":               {changes{func(s *site) { s.set.Generation = 2 }}, "the rollout of DaemonSet kube-system/net has not begun"},
		"between two pods":                {changes{rollsOut}, "DaemonSet kube-system/net has 1 of 3 pods up-to-date and available"},
		"the last pod is not available":   {changes{func(s *site) { s.set.Status.NumberAvailable = 2 }}, "DaemonSet kube-system/net has 2 of 3 pods up-to-date and available"},
		"the strategy is OnDelete":        {changes{rollsOut, func(s *site) { s.set.Spec.UpdateStrategy.Type = appsv1.OnDeleteDaemonSetStrategyType }}, ""},
		"an image is missing":             {changes{rollsOut, lacksImage}, pulling},
		"on an air-gapped server":         {changes{rollsOut, lacksImage, airGapped, onAServer}, pulling},
		"on an air-gapped worker":         {changes{rollsOut, lacksImage, airGapped}, ""},
		"a worker is off":                 {changes{rollsOut, nodeIsOff}, ""},
		"the DaemonSet is a user's":       {changes{rollsOut, func(s *site) { s.set.Annotations = nil }}, ""},
		"the chart is a user's":           {changes{installs, func(s *site) { s.chart.SetAnnotations(nil) }}, ""},
		"the chart is ignored":            {changes{installs, func(s *site) { s.reader.Ignored = []string{"rke2-cilium"} }}, ""},
	} {
		s := newSite("rke2-cilium")
		for _, change := range c.changes {
			change(s)
		}
		if chart, problem := s.pending(t); problem != c.want || (chart == "rke2-cilium") != (c.want != "") {
			t.Errorf("%s: chart %q, problem %q", name, chart, problem)
		}
	}
}

func TestDaemonSetOfCalicosOperator(t *testing.T) {
	s := newSite("rke2-calico")
	s.set.Namespace, s.set.Annotations = "calico-system", nil
	rollsOut(s)
	chart, _ := s.pending(t)
	NewWithT(t).Expect(chart).To(Equal("rke2-calico"))
}

func TestOnlyPodsOfChartsAreLeft(t *testing.T) {
	g, s := NewWithT(t), newSite("rke2-cilium")
	rollsOut(s)
	g.Expect(s.read(t).PodsLeft).To(Equal(2))
	s = newSite("rke2-cilium")
	rollsOut(s)
	installs(s)
	s.set.Annotations = nil
	g.Expect(s.read(t)).To(And(HaveField("Name", "rke2-cilium"), HaveField("PodsLeft", 0)))
}
