package nodetask

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/test/support/need"
)

// allowPods sets max-pods of Node a, which has one static pod.
func (c *cluster) allowPods(n string) {
	node := &corev1.Node{}
	c.must(c.Get(c.t.Context(), client.ObjectKey{Name: "a"}, node))
	node.Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse(n)}
	c.must(c.Status().Update(c.t.Context(), node))
}

func TestTransferNeedsRoomButNotThatOfAKilledManager(t *testing.T) {
	g, s, file := NewWithT(t), newStreams(t), localFile(t, "data")
	s.cluster.allowPods("1")
	g.Expect(Fetch(t.Context(), s, "a", file, 4, &strings.Builder{})).To(MatchError(ContainSubstring("Node a is full")))
	s.cluster.allowPods("2")
	_, err := createPod(t.Context(), s.cluster, Task{ID: "left", Verb: transfer, Node: "a"}, nil)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(Fetch(t.Context(), s, "a", file, 4, &strings.Builder{})).To(Succeed())
	g.Expect(s.pods()).To(BeEmpty())
}

func TestNewPodKeepsARunningTransferAndATransferKeepsAResult(t *testing.T) {
	g, s := NewWithT(t), newStreams(t)
	copying, read := Task{ID: "running", Verb: transfer, Node: "a"}, Task{ID: "id", Verb: Read, Node: "a"}
	transfers.Store(copying.meta().Name, true)
	defer transfers.Delete(copying.meta().Name)
	_, err := createPod(t.Context(), s.cluster, copying, nil)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(Start(t.Context(), s.cluster, read)).To(Succeed())
	pod, _ := s.cluster.objects(read)
	pod.Status.Phase = corev1.PodSucceeded
	s.cluster.must(s.cluster.Status().Update(t.Context(), pod))
	g.Expect(Fetch(t.Context(), s, "a", localFile(t, "data"), 4, &strings.Builder{})).To(Succeed())
	g.Expect(s.pods()).To(HaveLen(2))
}

func TestRenewKeepsEachWayOfTheArchive(t *testing.T) {
	inlined, withToken := preparation("a"), preparation("a")
	inlined.Change.Settings, inlined.Change.Files, inlined.Change.Rotation.Keys = nil, nil, hostchange.KeysReload
	withToken.Change.Rotation.Token = newToken
	for _, task := range []Task{preparation("a"), inlined, withToken} {
		g, c := NewWithT(t), newCluster(t)
		c.must(Start(t.Context(), c, task))
		first, firstSecret := c.objects(task)
		c.must(Renew(t.Context(), c, Task{ID: task.ID, Verb: Prepare, Node: "a"}))
		pod, secret := c.objects(task)
		g.Expect(pod.UID).NotTo(Equal(first.UID))
		g.Expect([]any{pod.Spec, pod.Labels, secret.Data}).To(Equal([]any{first.Spec, first.Labels, firstSecret.Data}))
		c.want(task, Result{State: Pending})
	}
}

func TestTryJudgesWhatAdmissionChanges(t *testing.T) {
	own := func(s *corev1.PodSpec) *corev1.Container { return &s.Containers[0] }
	for name, c := range map[string]struct {
		change func(*corev1.PodSpec)
		want   Trial
	}{
		"a variable":   {func(s *corev1.PodSpec) { own(s).Env = append(own(s).Env, corev1.EnvVar{Name: "HTTP_PROXY"}) }, Trial{}},
		"no privilege": {func(s *corev1.PodSpec) { own(s).SecurityContext = nil; s.HostPID = false }, Trial{Doubtful: []string{"containers[task].securityContext.runAsGroup"}, Fatal: []string{"containers[task].securityContext.privileged", "containers[task].securityContext.runAsUser", "hostPID"}}},
		"no root":      {func(s *corev1.PodSpec) { own(s).SecurityContext.RunAsNonRoot = ptr.To(true) }, Trial{Fatal: []string{"containers[task].securityContext.runAsNonRoot"}}},
		"an image":     {func(s *corev1.PodSpec) { own(s).Image = "mirror/image" }, Trial{Doubtful: []string{"containers[task].image"}}},
		"a sidecar":    {func(s *corev1.PodSpec) { s.InitContainers = []corev1.Container{{Name: "mesh"}} }, Trial{Doubtful: []string{"initContainers[mesh]"}}},
	} {
		cluster := newCluster(t)
		cluster.refusal = func(o client.Object) error {
			if pod, isPod := o.(*corev1.Pod); isPod {
				c.change(&pod.Spec)
			}
			return nil
		}
		NewWithT(t).Expect(Try(t.Context(), cluster, "a")).To(Equal(c.want), name)
		NewWithT(t).Expect(cluster.writes).To(BeZero())
	}
}

func TestNoTaskGoesToAnotherNode(t *testing.T) {
	c := newCluster(t)
	c.refusal = func(o client.Object) error { o.(*corev1.Pod).Spec.NodeName = "b"; return nil }
	NewWithT(t).Expect(Start(t.Context(), c, preparation("a"))).To(MatchError(ContainSubstring("changes nodeName")))
	NewWithT(t).Expect(c.writes).To(BeZero())
}

func TestAddedContainersDoNotHideTheTask(t *testing.T) {
	waits := func(name, reason string) corev1.ContainerStatus {
		return corev1.ContainerStatus{Name: name, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}}
	}
	sidecar := corev1.ContainerStatus{Name: "mesh", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}
	for want, status := range map[string]corev1.PodStatus{
		"CreateContainerError": {Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{sidecar, waits("task", "CreateContainerError")}},
		"ImagePullBackOff": {
			Phase:                 corev1.PodPending,
			InitContainerStatuses: []corev1.ContainerStatus{waits("mesh", "ImagePullBackOff")}, ContainerStatuses: []corev1.ContainerStatus{waits("task", "PodInitializing")},
		},
	} {
		NewWithT(t).Expect(resultOf(Read, &corev1.Pod{Status: status})).To(And(HaveField("State", Pending), HaveField("Message", HaveSuffix(want))))
	}
}

func TestRepeatedSwitchBeginsOnlyWithTheClaim(t *testing.T) {
	need.Program(t, "flock", "util-linux")
	for name, c := range map[string]struct {
		files        []string
		want         State
		wantsToBegin bool
	}{
		"not begun":          {[]string{"open", "work/task.sh", "prepare.result"}, Succeeded, true},
		"ended":              {[]string{"begun", "switch.result"}, Succeeded, false},
		"closed":             {[]string{"prepare.result"}, Canceled, false},
		"the record is lost": {nil, Failed, false},
	} {
		g, root := NewWithT(t), t.TempDir()
		dir := root + "/var/lib/rancher/drover/tasks/id/"
		for _, file := range c.files {
			g.Expect(os.MkdirAll(filepath.Dir(dir+file), 0o700)).To(Succeed())
			g.Expect(os.WriteFile(dir+file, []byte("Succeeded\n"), 0o600)).To(Succeed())
		}
		args := newPod(Task{ID: "id", Verb: Switch, Repeated: true}, corev1.NodeSystemInfo{}, platform{}, image{}, nil).Spec.Containers[0].Args
		args[0] = "systemctl() { : >" + root + "/unit; echo Succeeded >" + dir + "switch.result; }\n" + strings.ReplaceAll(args[0], "/var/lib/", root+"/var/lib/")
		out, err := exec.CommandContext(t.Context(), "sh", append([]string{"-c"}, args...)...).Output()
		g.Expect(string(out), err).To(HavePrefix(string(c.want)+"\n"), name)
		_, err = os.Stat(root + "/unit")
		g.Expect(err == nil).To(Equal(c.wantsToBegin), name)
	}
}

// A LimitRange whose default limit is below the request refuses the mirror pod.
func TestTheMirrorPodRequestsWhatRKE2Does(t *testing.T) {
	for component, want := range map[string]string{"kube-apiserver": "1Gi", "etcd": "512Mi", "kube-controller-manager": "256Mi", "kube-scheduler": "128Mi"} {
		if got := defaultRequests(component)[corev1.ResourceMemory]; got.String() != want {
			t.Errorf("%s: %s, want %s", component, &got, want)
		}
	}
}
