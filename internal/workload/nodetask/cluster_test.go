package nodetask

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/drover-project/drover/internal/render/hostchange"
)

type cluster struct {
	client.Client
	t      *testing.T
	writes int
	// refusal is the answer to the creation of an object.
	refusal func(client.Object) error
}

func newCluster(t *testing.T) *cluster {
	c := &cluster{t: t, refusal: func(client.Object) error { return nil }}
	builder := fake.NewClientBuilder().WithObjects(staticPod("a", "image-a"), staticPod("b", "image-b"))
	for _, name := range []string{"a", "b", "empty"} {
		builder.WithObjects(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}})
	}
	c.Client = builder.
		WithIndex(&corev1.Pod{}, "spec.nodeName", func(o client.Object) []string { return []string{o.(*corev1.Pod).Spec.NodeName} }).
		WithInterceptorFuncs(interceptor.Funcs{
			Create: func(ctx context.Context, inner client.WithWatch, o client.Object, options ...client.CreateOption) error {
				if err := c.refusal(o); err != nil || len((&client.CreateOptions{}).ApplyOptions(options).DryRun) > 0 {
					return err
				}
				c.writes++
				o.SetUID(types.UID(fmt.Sprint(c.writes)))
				return inner.Create(ctx, o, options...)
			},
			Delete: func(ctx context.Context, inner client.WithWatch, o client.Object, options ...client.DeleteOption) error {
				c.writes++
				return inner.Delete(ctx, o, options...)
			},
		}).Build()
	return c
}

func (c *cluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func (c *cluster) objects(task Task) (*corev1.Pod, *corev1.Secret) {
	pod, secret := &corev1.Pod{}, &corev1.Secret{}
	for _, o := range []client.Object{pod, secret} {
		_, err := get(c.t.Context(), c, task, o)
		c.must(err)
	}
	return pod, secret
}

func (c *cluster) want(task Task, want Result) {
	c.t.Helper()
	if got, err := Look(c.t.Context(), c, task); got != want || err != nil {
		c.t.Errorf("got %+v, %v, want %+v", got, err, want)
	}
}

func (c *cluster) end(task Task, code int32, message string) {
	pod, _ := c.objects(task)
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{
		Terminated: &corev1.ContainerStateTerminated{ExitCode: code, Message: message},
	}}}
	c.must(c.Status().Update(c.t.Context(), pod))
}

func preparation(node string) Task {
	return Task{ID: "id-1", Verb: Prepare, Node: node, HealthTimeout: time.Minute, Change: hostchange.Change{
		Service: "server", DataDir: "/data", From: "v1.34.1+rke2r1", To: "v1.34.2+rke2r1",
		Settings: []hostchange.Setting{scalar("", "s3cret")}, Files: []hostchange.File{{Path: "/s3cret", Content: []byte("s3cret")}},
	}}
}

func TestStartIsIdempotentAndReplacesOnlyAPodWithoutAResult(t *testing.T) {
	c, task := newCluster(t), preparation("a")
	c.want(task, Result{State: Absent})
	c.must(Start(t.Context(), c, task))
	c.must(Start(t.Context(), c, task))
	c.want(task, Result{State: Pending})
	first, _ := c.objects(task)
	if c.writes != 2 || first.Spec.Containers[0].Image != "image-a" || strings.Contains(first.String(), "s3cret") {
		t.Errorf("%d writes, pod %v", c.writes, first)
	}

	c.end(task, 137, "Succeeded\n")
	c.want(task, Result{Absent, "the task's pod on Node a has ended without a result: Succeeded"})
	c.must(Start(t.Context(), c, task))
	if pod, secret := c.objects(task); pod.UID == first.UID || secret.OwnerReferences[0].UID != pod.UID {
		t.Errorf("pod %s after %s, Secret of %v", pod.UID, first.UID, secret.OwnerReferences)
	}

	c.end(task, 0, "Blocked\nThe disk\nis full.\n")
	c.writes = 0
	c.must(Start(t.Context(), c, task))
	c.want(task, Result{Blocked, "The disk is full."})
	if c.writes != 0 {
		t.Errorf("%d writes after the result", c.writes)
	}
}

func TestARefusalIsNamedAndStartContinuesAfterIt(t *testing.T) {
	c, task := newCluster(t), preparation("a")
	for _, kind := range []string{"Pod", "Secret"} {
		showsText := kind == "Pod" // The refusal of a Secret can quote its values.
		c.refusal = func(o client.Object) error {
			if fmt.Sprintf("%T", o) != "*v1."+kind {
				return nil
			}
			return apierrors.NewForbidden(corev1.Resource("x"), o.GetName(), errors.New("a rule of the site"))
		}
		err := Start(t.Context(), c, task)
		if !errors.As(err, &Refused{}) || !strings.Contains(strings.ToLower(err.Error()), "refuses the task's "+strings.ToLower(kind)) {
			t.Fatalf("%s: %v", kind, err)
		}
		if strings.Contains(err.Error(), "a rule of the site") != showsText || strings.Contains(err.Error(), task.ID) {
			t.Errorf("%s: %v", kind, err)
		}
		c.want(task, Result{State: Absent})
	}
	c.refusal = func(client.Object) error { return apierrors.NewServiceUnavailable("later") }
	if err := Start(t.Context(), c, task); err == nil || errors.As(err, &Refused{}) {
		t.Errorf("an outage gives %v", err)
	}
	c.refusal = func(client.Object) error { return nil }
	c.must(Start(t.Context(), c, task))
	c.want(task, Result{State: Pending})
}

func TestStartRefusesWhatAHostCannotReceive(t *testing.T) {
	large := make([]byte, MaxSize)
	_, _ = rand.Read(large)
	for cause, change := range map[string]func(*Task){
		"no image":          func(t *Task) { t.Node = "empty" },
		"after compression": func(t *Task) { t.Change.Files[0].Content = large },
		"control character": func(t *Task) { t.Change.Files[0].Path = "/a\n/b" },
		"the key":           func(t *Task) { t.Change.Settings[0].Key = "a: b" },
		"not a release":     func(t *Task) { t.Change.To = "../x" },
		"proxy variable":    func(t *Task) { t.Change.Source.Environment = []string{"A=s3cret\nPATH=/tmp"} },
	} {
		c, task := newCluster(t), preparation("a")
		change(&task)
		if err := Start(t.Context(), c, task); !errors.As(err, &Refused{}) || !strings.Contains(err.Error(), cause) || c.writes > 0 {
			t.Errorf("%s: %v after %d writes", cause, err, c.writes)
		}
	}
	if err := Start(t.Context(), newCluster(t), Task{ID: "../a", Verb: Read, Node: "a"}); err == nil {
		t.Error("a path is accepted as an ID")
	}
}

func TestRemoveDeletesOnlyTheTasksOfTheNode(t *testing.T) {
	c, read := newCluster(t), Task{ID: "id-2", Verb: Read, Node: "a"}
	for _, task := range []Task{preparation("a"), read, preparation("b")} {
		c.must(Start(t.Context(), c, task))
	}
	c.writes = 0
	c.must(Remove(t.Context(), c, "a"))
	c.must(Remove(t.Context(), c, "a"))
	if _, secret := c.objects(preparation("a")); c.writes != 3 || secret.Name != "" {
		t.Errorf("%d writes, Secret %q", c.writes, secret.Name)
	}
	c.want(read, Result{State: Absent})
	c.want(preparation("b"), Result{State: Pending})
}

func TestAPodThatDoesNotRunHasNoResult(t *testing.T) {
	container := func(state corev1.ContainerState) corev1.PodStatus {
		return corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{State: state}}}
	}
	for _, c := range []struct {
		status corev1.PodStatus
		want   Result
	}{
		{container(corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}), Result{State: Running}},
		{container(corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImageNeverPull"}}), Result{Pending, "does not start: ErrImageNeverPull"}},
		{container(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: "Blocked\n"}}), Result{Absent, "without a result: Blocked"}},
		{corev1.PodStatus{Phase: corev1.PodFailed, Reason: "OutOfpods"}, Result{Absent, "is full: cordon the Node, and remove a pod from it"}},
	} {
		if got := resultOf(Switch, &corev1.Pod{Status: c.status}); got.State != c.want.State || !strings.HasSuffix(got.Message, c.want.Message) {
			t.Errorf("got %+v, want %+v", got, c.want)
		}
	}
}

func TestOnlyFoldersOfTheHostAreMounted(t *testing.T) {
	for host, want := range map[[2]string]bool{{"amd64", "Ubuntu 24.04"}: true, {"arm64", "Ubuntu 24.04"}: false, {"arm64", "SUSE Linux Micro 6.1"}: true} {
		if got := programFolders(corev1.NodeSystemInfo{Architecture: host[0], OSImage: host[1]}); slices.Contains(got, "/lib64") != want {
			t.Errorf("%v: %v", host, got)
		}
	}
}

// The kubelet replaces $$ and $(NAME) in a container's command.
func TestTheKubeletLeavesTheScriptAsItIs(t *testing.T) {
	container := newPod(preparation("a"), corev1.NodeSystemInfo{}, platform{}, image{}, nil).Spec.Containers[0]
	if found := regexp.MustCompile(`\$\$|\$\(\w+\)`).FindString(fmt.Sprint(container.Command, container.Args)); found != "" {
		t.Errorf("the command contains %s", found)
	}
}
