//go:build host

package host

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

const (
	patch      = "v1.34.3+rke2r1"
	minor      = "v1.35.0+rke2r1"
	pauseImage = "docker.io/rancher/mirrored-pause:3.6"
	stateDir   = "/var/lib/rancher/drover"
	configPath = "/etc/rancher/rke2/config.yaml"
	// config has the indentation of CAPRKE2, and the edits of a user.
	config = "token: " + secret + "-token\nserver: https://" + LoadBalancer + ":9345\nnode-label:\n- a=1\n- mine=1 # by hand\nnode-name: edge-1\n"
	// state prints all that a change of these tests touches.
	state = "for f in /usr/local/bin/rke2 /opt/rke2/bin/rke2 " + configPath + ` /etc/changed /etc/removed /etc/added /etc/added/sub/file; do
		stat -c '%n %a %U' $f 2>/dev/null && cksum $f 2>/dev/null; done; true`
)

// node is a machine on which RKE2 runs, for tests of tasks.
type node struct {
	*machine
	pods int
	// podImage creates the root of the next pods, and podHost is the directory below which their host paths are.
	podImage, podHost string
	// script replaces the task.sh in the Secret of the next preparations, nil for none.
	script []byte
}

// newNode returns a node with the release in a prefix. setUp runs before the boot.
func newNode(t *testing.T, role render.Role, prefix string, setUp func(*node)) *node {
	t.Helper()
	t.Parallel()
	return newSerialNode(t, role, prefix, setUp)
}

func newSerialNode(t *testing.T, role render.Role, prefix string, setUp func(*node)) *node {
	t.Helper()
	n := &node{machine: newSerialMachine(t, role)}
	own, other := n.units()
	n.addArtifacts("/srv/mirror/"+patch, patch)
	n.Write("/etc/cloud/cloud-init.disabled", nil, 0o644)
	n.Write(configPath, []byte(config), 0o600)
	n.Write("/etc/changed", []byte("old"), 0o640)
	n.Write("/etc/removed", []byte("old"), 0o644)
	// Each start of RKE2 records what RKE2 finds.
	n.Write("/usr/local/sbin/record", []byte("("+state+") | cksum >>/starts; /usr/bin/sync /starts"), 0o755)
	n.Write("/etc/systemd/system/"+own+".service.d/record.conf", []byte("[Service]\nExecStartPre=/bin/sh /usr/local/sbin/record\n"), 0o644)
	if setUp != nil {
		setUp(n)
	}
	n.Boot()
	n.Await("systemctl start surroundings")
	n.Run(fmt.Sprintf(`INSTALL_RKE2_TAR_PREFIX=%s INSTALL_RKE2_ARTIFACT_PATH=/srv/mirror/%s sh /srv/mirror/install.sh
		ln -sf /dev/null /etc/systemd/system/%s.service; systemctl enable --now %s; sync`, prefix, release, other, own))
	return n
}

// change returns a change of the release, the settings and the files.
func (n *node) change(to string) hostchange.Change {
	own, _ := n.units()
	return hostchange.Change{
		Service: strings.TrimPrefix(own, "rke2-"), DataDir: "/var/lib/rancher/rke2", From: release, To: to, Reversible: true,
		Source:   hostchange.Source{ArtifactURL: Mirror},
		Settings: []hostchange.Setting{{Key: "node-label", List: true, Old: []string{"a=1"}, New: []string{"a=2"}}},
		Files: []hostchange.File{
			{Path: "/etc/added/sub/file", Owner: "daemon:root", Mode: "0640", Content: []byte(secret + "-file")},
			{Path: "/etc/changed", Owner: "root", Mode: "0644", Content: []byte("new")},
			{Path: "/etc/removed", Remove: true}, {Path: "/etc/never-there", Remove: true},
		},
	}
}

func withArgument(c hostchange.Change, key, argument string) hostchange.Change {
	c.Settings = append(c.Settings, hostchange.Setting{Key: key, List: true, New: []string{argument}})
	return c
}

func shellWord(text string) string { return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'" }

// start runs a task's pod, and returns a wait for the result.
func (n *node) start(task nodetask.Task) func() nodetask.Result {
	n.t.Helper()
	task.Node = "edge-1"
	ctx, pods, secrets := n.t.Context(), &corev1.PodList{}, &corev1.SecretList{}
	c := fake.NewClientBuilder().WithIndex(&corev1.Pod{}, "spec.nodeName", func(client.Object) []string { return nil }).WithObjects(&corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: task.Node}, Status: corev1.NodeStatus{Images: []corev1.ContainerImage{{Names: []string{pauseImage}}}},
	}).Build()
	must(n.t, nodetask.Start(ctx, c, task))
	must(n.t, c.List(ctx, pods))
	must(n.t, c.List(ctx, secrets))
	for _, s := range secrets.Items {
		if n.script != nil {
			s.Data["task.tar.gz"] = withScript(n.t, s.Data["task.tar.gz"], n.script)
		}
	}
	pod := &pods.Items[0]
	n.pods++
	root := fmt.Sprint("/run/pod-", n.pods)
	n.runPod(root, pod, secrets.Items)
	if task.Change.Rotation.Token != "" {
		must(n.t, nodetask.Send(ctx, runningPod{n, c, root}, task))
		must(n.t, c.Get(ctx, client.ObjectKeyFromObject(pod), pod)) // Send has labeled the pod
	}

	return func() nodetask.Result {
		n.t.Helper()
		n.Run("until [ -s " + root + "/code ]; do sleep 0.1; done")
		if code, log := n.Run("cat "+root+"/code"), n.Run("cat "+root+"/log"); code != "0" || strings.Contains(log, secret) || strings.Contains(log, "of-the-image") {
			n.t.Fatalf("the pod has ended with %s: %s", code, log)
		}
		ended := &corev1.ContainerStateTerminated{Message: n.Run("cat " + root + "/result")}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{Terminated: ended}}}
		must(n.t, c.Status().Update(ctx, pod))
		result, err := nodetask.Look(ctx, c, task)
		must(n.t, err)
		return result
	}
}

func (n *node) wantResult(got nodetask.Result, want nodetask.State, parts ...string) {
	n.t.Helper()
	if got.State != want || strings.Contains(got.Message, secret) {
		n.t.Fatalf("got %+v, want %s", got, want)
	}
	n.t.Log(got)
	for _, part := range parts {
		if !strings.Contains(got.Message, part) {
			n.t.Errorf("the message lacks %q", part)
		}
	}
}

func (n *node) prepare(id string, c hostchange.Change, want nodetask.State, parts ...string) {
	n.t.Helper()
	n.wantResult(n.start(nodetask.Task{ID: id, Verb: nodetask.Prepare, Change: c, HealthTimeout: 3 * time.Minute})(), want, parts...)
}

func (n *node) do(verb nodetask.Verb, id string, want nodetask.State, parts ...string) {
	n.t.Helper()
	n.wantResult(n.start(nodetask.Task{ID: id, Verb: verb})(), want, parts...)
}

// hold stops a task for ever at the first call of mv whose arguments match the pattern.
func (n *node) hold(pattern string) {
	n.Put("/usr/local/sbin/mv", file(n.t, "hold.sh"), 0o755)
	n.Put("/hold", []byte(pattern), 0o644)
}

// failAfter gives the prepared change a short limit for health. The wait of the revert has the long limit.
func (n *node) failAfter(seconds int) {
	n.t.Helper()
	n.Put("/usr/local/sbin/cat", file(n.t, "cat.sh"), 0o755)
	n.Run(fmt.Sprintf("cd %s/current/work; echo %d >short-timeout; /usr/bin/sync short-timeout", stateDir, seconds))
}

// startFailing starts a Switch with failAfter.
func (n *node) startFailing(id string, seconds int) func() nodetask.Result {
	n.t.Helper()
	n.failAfter(seconds)
	return n.start(nodetask.Task{ID: id, Verb: nodetask.Switch})
}

func (n *node) cutPower() {
	n.t.Helper()
	n.Await("[ -e /run/held ]")
	n.PowerOff()
	n.Boot()
}

// wantChanged checks the state after a change of the method change.
func (n *node) wantChanged(prefix, to string) {
	n.t.Helper()
	n.want(prefix+"/bin/rke2 --version | head -n 1", "rke2 version "+to+" (stand-in)")
	n.want("head -n 6 "+configPath, strings.TrimSpace(strings.Replace(config, "a=1", `"a=2"`, 1)))
	n.want("stat -c '%a %U' "+configPath+" /etc/added /etc/added/sub/file /etc/changed; cat /etc/changed", "600 root\n755 root\n640 daemon\n644 root\nnew")
	n.wantNo("/etc/removed")
}

// wantClean checks that the tasks have left no unit, no staged file and no secret.
func (n *node) wantClean() {
	n.t.Helper()
	n.Await("[ $(systemctl is-active drover-task) = inactive ] && ! systemctl list-jobs | grep drover-task")
	n.want("systemctl is-enabled drover-task", "disabled")
	n.want("find /etc /usr/local /opt /var/lib/rancher/ -name containerd -prune -o '(' -name '.drover-*' -o -name 'drover-hold*' -o -name drover-data.conf -o -name work -o -name trash ')' -print", "")
	// After Failed, the way back needs the former files.
	const kept = "$(! grep -qsx Failed " + stateDir + "/current/switch.result || echo --exclude-dir=former)"
	n.want("grep -r "+kept+" "+secret+" /var/lib/rancher/drover; journalctl --unit drover-task | grep "+secret, "")
}
