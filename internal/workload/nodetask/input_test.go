package nodetask

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// shellPod runs the commands of a pod with the shell of this computer. A directory stands for the pod's /etc.
type shellPod struct {
	*cluster
	etc string
	// limit is the number of bytes of the input that arrive, 0 for all.
	limit int64
}

func (p *shellPod) Client() client.Client { return p.cluster }

func (p *shellPod) shell(ctx context.Context, line string, args ...string) *exec.Cmd {
	// The loader, nsenter and env precede each binary of the host.
	line = regexp.MustCompile(hostLoader+`.*? /usr/bin/env -i `).ReplaceAllString(line, "")
	line = strings.NewReplacer("/etc/", p.etc+"/", " >/dev/termination-log", "").Replace(line)
	return exec.CommandContext(ctx, "sh", append([]string{"-c", line}, args...)...)
}

func (p *shellPod) Exec(ctx context.Context, _, _, _ string, command []string, input io.Reader) (string, error) {
	cmd := p.shell(ctx, command[len(command)-1])
	cmd.Stdin = input
	if p.limit > 0 {
		cmd.Stdin = io.LimitReader(input, p.limit)
	}
	out, _ := cmd.Output() // a connection that ends early brings no exit code
	return string(out), nil
}

func rotationOfToken() Task {
	task := preparation("a")
	task.Change.Settings, task.Change.Files, task.Change.Rotation = nil, nil, token
	return task
}

func (c *cluster) runs(task Task) *corev1.Pod {
	pod, _ := c.objects(task)
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
	c.must(c.Status().Update(c.t.Context(), pod))
	return pod
}

func TestATokenReachesTheHostThroughNoObject(t *testing.T) {
	c, task := newCluster(t), rotationOfToken()
	p := &shellPod{cluster: c, etc: t.TempDir()}
	c.must(Start(t.Context(), c, task))
	c.want(task, Result{State: Pending})
	container := c.runs(task).Spec.Containers[0]
	c.want(task, Result{State: AwaitsInput})
	line := container.Command[len(container.Command)-2]
	if found := regexp.MustCompile(`\$\$|\$\(\w+\)`).FindString(line); found != "" {
		t.Errorf("the kubelet replaces %s", found)
	}
	var received bytes.Buffer
	host := p.shell(t.Context(), line, "task", "tar -xzOf - token")
	host.Stdout, host.Stderr = &received, os.Stderr
	c.must(host.Start())

	p.limit = 1000
	if err := Send(t.Context(), p, task); !errors.As(err, &Refused{}) {
		t.Errorf("a part of the input gives %v", err)
	}
	c.want(task, Result{State: AwaitsInput})
	p.limit = 0
	c.must(Send(t.Context(), p, task))
	c.want(task, Result{State: Running})
	other := task
	other.Change.Rotation.Token = "other"
	c.must(Send(t.Context(), p, other))
	c.must(host.Wait())
	if received.String() != newToken {
		t.Errorf("the host has received %q", received.String())
	}

	c.must(Start(t.Context(), c, task))
	if pod, secret := c.objects(task); c.writes != 1 || secret.Name != "" || len(pod.Spec.Containers[0].Env) != len(neutralEnvironment()) {
		t.Errorf("%d writes, Secret %q, variables %v", c.writes, secret.Name, pod.Spec.Containers[0].Env)
	}
}

func TestAPodWithoutInputEnds(t *testing.T) {
	p := &shellPod{etc: t.TempDir()}
	out, err := p.shell(t.Context(), "sleep() { :; }; "+awaitInput("")+"echo went on").Output()
	if err == nil || string(out) != "Drover has not sent the token.\n" {
		t.Errorf("got %q, %v", out, err)
	}
}

// An earlier Drover has sent tokens in Secrets.
func TestAPodWithASecretForTheToken(t *testing.T) {
	c, task := newCluster(t), rotationOfToken()
	c.must(Start(t.Context(), c, preparation("a")))
	c.runs(task)
	c.want(task, Result{State: Running})
	c.end(task, 0, "Succeeded\n")
	c.want(task, Result{State: Succeeded})
	c.must(Remove(t.Context(), c, "a"))

	// The earlier Drover has ended between the pod and the Secret.
	c.must(Start(t.Context(), c, preparation("a")))
	_, secret := c.objects(task)
	c.must(c.Delete(t.Context(), secret))
	c.must(Start(t.Context(), c, task))
	c.runs(task)
	c.want(task, Result{State: AwaitsInput})
	if _, secret := c.objects(task); secret.Name != "" {
		t.Error("the token is in a Secret")
	}
}
