package nodetask

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/drover-project/drover/internal/render/hostchange"
)

var certificates = hostchange.Rotation{Certificates: true}

func TestCertificatesAreRotatedWhileRKE2IsStopped(t *testing.T) {
	t.Parallel()
	for service, c := range map[string]struct{ flags, backups string }{
		"server": {"", "data/server/tls-1"}, "agent": {" --service kubelet --service kube-proxy --service rke2-controller", ""},
	} {
		h := newFakeHost(t, service)
		change := h.change(certificates)
		change.From, change.To = "v1.34.3+rke2r1", "v1.34.3+rke2r1"
		h.prepare("other-version", change, Blocked, "The host has RKE2 "+installed)
		change.From, change.To = "v1.34.2+rke2r2", "v1.34.2+rke2r2"
		h.prepare("a", change, Succeeded)
		h.run("touch power-loss.start power-loss.check")
		h.doSwitch(Succeeded)
		// There is no snapshot, and no request for a Secret.
		h.want("cat commands", "certificate rotate --data-dir /data"+c.flags)
		h.want("find data -name 'tls-*'", c.backups)
	}
}

func TestRKE2WritesAnEmptyCertificateAgain(t *testing.T) {
	t.Parallel()
	h := newFakeHost(t, "server")
	h.prepare("lost", h.change(certificates), Succeeded)
	h.run("touch loses-certificate; echo 13 >var/lib/rancher/drover/tasks/lost/work/health-timeout") // time for a second look
	h.doSwitch(Succeeded)

	// The disk gets room again long after the result.
	h.prepare("full", h.change(certificates), Succeeded)
	h.run("echo 100.0 >proc/uptime; echo 0 >fills-disk; touch freed.200")
	h.doSwitch(Failed, "The disk of /data is full.")
	h.run("test -e active; test -s data/server/tls/serving-kube-apiserver.crt")
}

func TestAFileThatRKE2IsWritingCausesNoRestart(t *testing.T) {
	t.Parallel()
	h := newFakeHost(t, "server")
	h.prepare("a", h.change(certificates), Succeeded)
	h.run("touch writes-slowly")
	h.doSwitch(Succeeded)
	h.want("wc -l <starts", "1")
	h.want("cat data/agent/client-ca.crt", "whole")
}

func TestAStaticPodWithoutAMirrorPodHasToKeepRunning(t *testing.T) {
	t.Parallel()
	for containers, want := range map[string]State{"echo same": Succeeded, "cat $ROOT/proc/uptime": Failed, ":": Failed} {
		h := newFakeHost(t, "server")
		h.prepare("a", h.change(certificates), Succeeded)
		h.write("/data/bin/crictl", "#!/bin/sh\n"+containers+"\n")
		h.run("chmod +x data/bin/crictl; touch no-mirror-pods")
		h.doSwitch(want)
		if want == Succeeded {
			h.run("test $(cut -d . -f 1 proc/uptime) -ge 165")
		}
	}
}

func TestCertificatesNeedProof(t *testing.T) {
	t.Parallel()
	for fault, parts := range map[string][]string{
		"command-fails": {"nothing to revert", `failed to rotate the certificates: level=fatal msg="no space for ***". RKE2 is healthy.`},
		"command-lies":  {"the certificate server/tls/serving-kube-apiserver.crt is not new"},
		"old-pods":      {"kube-apiserver still has the previous certificates", "The previous certificates are in /data/server/tls-1"},
	} {
		h := newFakeHost(t, "server")
		c := h.change(certificates)
		c.Reversible = true
		h.prepare("a", c, Succeeded)
		h.run("touch " + fault)
		h.doSwitch(Failed, parts...)
		h.run("test -e active")
	}
}

func TestSupervisorThatTakesItsPreviousKeyBackStartsAgain(t *testing.T) {
	t.Parallel()
	for lost, want := range map[int]State{3: Succeeded, 4: Failed} {
		h := newFakeHost(t, "server")
		h.prepare("a", h.change(certificates), Succeeded)
		h.run(fmt.Sprintf("seq %d >lost-races", lost))
		h.doSwitch(want)
		h.want("wc -l <starts", "4")
		h.run("test -e active")
	}
}

func TestCertificatesWithAnotherChangeRevertThatChange(t *testing.T) {
	t.Parallel()
	h := newFakeHost(t, "server")
	c := h.change(certificates)
	c.Reversible, c.Settings = true, []hostchange.Setting{{Key: "debug", Plain: true, Old: []string{"false"}, New: []string{"true"}}}
	h.prepare("a", c, Succeeded)
	h.run("touch command-fails")
	h.doSwitch(Reverted, "healthy again", "failed to rotate the certificates")
	h.want("grep debug ."+configFile, "debug: false")

	h.run("rm data/server/tls/*.crt")
	h.prepare("b", c, Blocked, "has no certificates")
}

func TestKeysNeedProof(t *testing.T) {
	t.Parallel()
	const prefix = "apiserver_encryption_config_controller_"
	info := func(keys string) string {
		return fmt.Sprintf("%slast_config_info{apiserver_id_hash=\"sha256:%x\",hash=\"sha256:%x\"} 1\n",
			prefix, sha256.Sum256([]byte("second")), sha256.Sum256([]byte(keys)))
	}
	reload := func(status, at string) string {
		return prefix + `automatic_reload_last_timestamp_seconds{apiserver_id_hash="x",status="` + status + `"} ` + at + "\n"
	}
	const early, late, future = "process_start_time_seconds 1.5e+09\n", "process_start_time_seconds 9.5e+09\n", "9.5e+09"
	type files = map[string]string
	for name, c := range map[string]struct {
		keys    hostchange.Keys
		files   files
		want    State
		signals string
	}{
		"the sum arrives": {"reload", files{"metrics": info("first") + late, "metrics.120": info("second") + early}, Succeeded, ""},
		"no reload":       {"reload", files{"metrics": info("first") + early, "metrics.restarted": info("second") + late}, Succeeded, "TERM 7"},
		"a later reload":  {"restart", files{"metrics": reload("success", future) + early}, Succeeded, ""},
		"a later start":   {"restart", files{"metrics": late}, Succeeded, ""},
		"other reloads":   {"restart", files{"metrics": reload("failure", future) + reload("success", "1.6e+09") + early}, Succeeded, "TERM 7"},
		"a set clock":     {"restart", files{"metrics": late, "proc/stat": "btime 1100\n", "ignores-TERM": ""}, Succeeded, "TERM 7\nKILL 7"},
		"another sum":     {"restart", files{"metrics": reload("success", future) + info("first") + late}, Failed, "TERM 7"},
		"half an answer":  {"restart", files{"metrics": reload("success", future)}, Failed, "TERM 7"},
		"no process":      {"restart", files{"metrics": early, "proc/7/cmdline": ""}, Failed, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newFakeHost(t, "server")
			h.prepare("a", h.change(hostchange.Rotation{Keys: c.keys}), Succeeded)
			h.write("/keys", "second")
			for path, content := range c.files {
				h.write("/"+path, content)
			}
			h.doSwitch(c.want)
			h.want("cat signals commands 2>/dev/null || true", c.signals)
			if name == "no reload" {
				h.run("test $(cut -d . -f 1 proc/uptime) -ge 190")
			}
		})
	}
}

func TestKeysOfAnotherFileBlock(t *testing.T) {
	t.Parallel()
	h := newFakeHost(t, "server")
	h.run("echo '  - --encryption-provider-config=/mine.json' >>data/agent/pod-manifests/kube-apiserver.yaml")
	h.prepare("a", h.change(hostchange.Rotation{Keys: hostchange.KeysReload}), Blocked, "does not use RKE2's key file")
}

func TestInvalidRotationsAreRefused(t *testing.T) {
	for _, r := range []hostchange.Rotation{{Token: "s3cret\nx: y"}, {Token: "K10::a:s3cret"}, {Token: "s3cret\xff"}, {Keys: hostchange.KeysReload}} {
		c := hostchange.Change{Service: "agent", DataDir: dataDir, From: installed, To: installed, Rotation: r}
		_, err := archive(Task{Change: c, HealthTimeout: time.Second})
		if err == nil || strings.Contains(err.Error(), "s3cret") || errors.As(err, new(Refused)) != (r.Token != "") {
			t.Errorf("%+v: got %v", r, err)
		}
	}
}

func TestOnlyAPrepareNeedsReadableSecrets(t *testing.T) {
	c, unreadable := newCluster(t), errors.New("no matching key was found")
	refuse := func(isSecret bool, otherwise func() error) error {
		if isSecret {
			return unreadable
		}
		return otherwise()
	}
	stale := interceptor.NewClient(c.Client.(client.WithWatch), interceptor.Funcs{
		Get: func(ctx context.Context, inner client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
			_, isSecret := o.(*corev1.Secret)
			return refuse(isSecret, func() error { return inner.Get(ctx, key, o) })
		},
		List: func(ctx context.Context, inner client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
			return refuse(list.GetObjectKind().GroupVersionKind().Kind == "SecretList", func() error { return inner.List(ctx, list, options...) })
		},
	})
	for _, verb := range []Verb{Prepare, Switch, Read} {
		task := preparation("a")
		task.Verb, task.Change = verb, hostchange.Change{
			Service: "server", DataDir: "/data", From: task.Change.From, To: task.Change.From, Rotation: hostchange.Rotation{Keys: hostchange.KeysRestart},
		}
		c.must(Start(t.Context(), stale, task))
		_, err := Look(t.Context(), stale, task)
		c.must(err)
		pod, secret := c.objects(task)
		if secret.Name != "" || slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Secret != nil }) {
			t.Errorf("the pod of %s needs a Secret", verb)
		}
		c.must(Remove(t.Context(), stale, "a"))
		c.want(task, Result{State: Absent})
	}
	c.must(Start(t.Context(), c, preparation("a")))
	if err := Remove(t.Context(), stale, "a"); !errors.Is(err, unreadable) {
		t.Errorf("the Secret of a Prepare stays, and the error is %v", err)
	}
}
