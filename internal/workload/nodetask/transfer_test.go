package nodetask

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// localStreams runs the command for the host in the test's own namespaces.
type localStreams struct {
	cluster *cluster
	// arrives replaces the input unless it is empty.
	arrives string
	// failure ends a stream before the command.
	failure error
}

func newStreams(t *testing.T) *localStreams {
	c := newCluster(t)
	c.refusal = func(o client.Object) error {
		running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
		o.(*corev1.Pod).Status = corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{{State: running}}}
		return nil
	}
	return &localStreams{cluster: c}
}

func (s *localStreams) Client() client.Client { return s.cluster }

func (s *localStreams) Stream(ctx context.Context, namespace, pod, _ string, command []string, input io.Reader, output io.Writer) error {
	if err := errors.Join(s.failure, s.cluster.Get(ctx, client.ObjectKey{Namespace: namespace, Name: pod}, &corev1.Pod{})); err != nil {
		return err
	}
	start := slices.Index(command, "/usr/bin/env")
	if start < 0 {
		return errors.New("the command does not enter the host")
	}
	cmd := exec.CommandContext(ctx, command[start], command[start+1:]...)
	cmd.Stdin, cmd.Stdout = input, output
	if s.arrives != "" {
		cmd.Stdin = strings.NewReader(s.arrives)
	}
	return cmd.Run()
}

func (s *localStreams) pods() []corev1.Pod {
	list := &corev1.PodList{}
	s.cluster.must(s.cluster.List(s.cluster.t.Context(), list, client.MatchingLabels(labels("a"))))
	return list.Items
}

func localFile(t *testing.T, content string) string {
	path := filepath.Join(t.TempDir(), "local")
	NewWithT(t).Expect(os.WriteFile(path, []byte(content), 0o600)).To(Succeed())
	return path
}

func TestFilePassesThroughAPodThatIsRemoved(t *testing.T) {
	const content = "data\x00\n"
	g, s, path := NewWithT(t), newStreams(t), filepath.Join(t.TempDir(), "a $name")
	g.Expect(Store(t.Context(), s, "a", path, localFile(t, content))).To(Succeed())
	g.Expect(filepath.Glob(path + "*")).To(ConsistOf(path))
	g.Expect(os.Stat(path)).To(HaveField("Mode()", os.FileMode(0o600)))
	var got strings.Builder
	g.Expect(Fetch(t.Context(), s, "a", path, int64(len(content)), &got)).To(Succeed())
	g.Expect(got.String()).To(Equal(content))
	g.Expect(Fetch(t.Context(), s, "a", path+"-2", 1, &got)).To(MatchError(HavePrefix("failed to read " + path + "-2 on Node a")))
	g.Expect(s.pods()).To(BeEmpty())
}

func TestFailedTransferLeavesNoFile(t *testing.T) {
	for want, fault := range map[string]func(*localStreams){
		"the host has not confirmed the file: the file has arrived damaged": func(s *localStreams) { s.arrives = "da" },
		"connection reset": func(s *localStreams) { s.failure = errors.New("connection reset") },
		"no pods today": func(s *localStreams) {
			s.cluster.refusal = func(client.Object) error { return errors.New("no pods today") }
		},
	} {
		g, s, dir := NewWithT(t), newStreams(t), t.TempDir()
		fault(s)
		g.Expect(Store(t.Context(), s, "a", dir+"/copy", localFile(t, "data"))).To(MatchError(HaveSuffix(want)))
		g.Expect(os.ReadDir(dir)).To(BeEmpty())
		g.Expect(s.pods()).To(BeEmpty())
	}
}
