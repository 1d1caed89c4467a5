//go:build host

package host

import (
	"crypto/sha256"
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

// story is work on a host. record does the work once, and returns a cut for each instant. survive boots a host with the
// disks of one cut, and checks that it needs no person.
type story struct {
	name    string
	record  func(*testing.T, layout) []Cut
	survive func(*testing.T, Cut)
}

// A host mostly waits, so several can share a processor.
var hostsAtOnce = make(chan struct{}, 4*runtime.NumCPU())

// together runs subtests side by side, and returns how many have run and how many have passed.
func together(t *testing.T, names []string, test func(*testing.T, int)) (tried, passed int32) {
	var all sync.WaitGroup
	var began, ended atomic.Int32
	for i, name := range names {
		hostsAtOnce <- struct{}{}
		all.Go(func() {
			defer func() { <-hostsAtOnce }()
			t.Run(fmt.Sprintf("%02d %s", i, strings.ReplaceAll(name, "/", "|")), func(t *testing.T) {
				began.Add(1)
				test(t, i)
				if !t.Failed() {
					ended.Add(1)
				}
			})
		})
	}
	all.Wait()
	return began.Load(), ended.Load()
}

func TestPowerCutAtEachInstant(t *testing.T) {
	stories := []story{
		firstBoot("first-boot", render.FirstServer, offline), firstBoot("first-boot-of-worker", render.Worker, online),
		firstBoot("first-boot-with-restore", render.FirstServer, restoring), lateSuccess(),
		cleanup("cleanup", func(l layout) Journals { return l.commits }), cleanup("cleanup-with-busy-root", func(layout) Journals { return onlyRoot }),
	}
	for _, m := range maintenances {
		stories = append(stories, story{m.name, m.record, m.survive})
	}
	var tried, survived atomic.Int32
	t.Cleanup(func() { t.Logf("%d cuts tried, %d survived", tried.Load(), survived.Load()) })
	for _, l := range layouts {
		for _, s := range stories {
			t.Run(s.name+" on "+l.name, func(t *testing.T) {
				t.Parallel()
				cuts := s.record(t, l)
				var names []string
				for _, cut := range cuts {
					names = append(names, cut.Name)
				}
				all, passed := together(t, names, func(t *testing.T, i int) { s.survive(t, cuts[i]) })
				tried.Add(all)
				survived.Add(passed)
			})
		}
	}
}

const theEnd = "the end"

// cutsOf does some work, and returns a cut for each instant that counts, and two for the end.
func cutsOf(h *Host, commits Journals, counts func(Instant) bool, work func()) (cuts []Cut) {
	h.t.Helper()
	take := func(name string, commits Journals) error {
		cut, err := h.Cut(name, commits)
		cuts = append(cuts, cut)
		return err
	}
	stop := h.AtEachInstant(func(at Instant) error {
		if !counts(at) {
			return nil
		}
		return take(fmt.Sprintf("%s: %.60s", at.Phase, strings.ReplaceAll(at.What, stateDir, "")), commits)
	})
	defer stop()
	work()
	stop()
	must(h.t, take(theEnd+" without a commit", func(Disk) bool { return false }))
	must(h.t, take(theEnd, commits))
	return cuts
}

// isStaging reports whether an instant is one of those that each task with files has, before the first change.
func isStaging(at Instant) bool {
	return at.Phase == "*" || at.Phase == "none" || (at.Phase == "stage" && !strings.HasPrefix(at.What, "sync -f"))
}

func (m maintenance) record(t *testing.T, l layout) []Cut {
	n := m.newNode(t, l, nil)
	counts := func(at Instant) bool { return m.cutsPreparation || !isStaging(at) }
	return cutsOf(n.Host, l.commits, counts, func() {
		m.carryOut(n, "first")
		n.Await("! systemctl is-active drover-task")
	})
}

func (m maintenance) nodeAfter(t *testing.T, cut Cut) *node {
	n := &node{machine: &machine{Host: After(t, cut), role: render.FirstServer}}
	if m.worker {
		n.role = render.Worker
	}
	n.Write("/usr/local/sbin/timeout", file(t, "timeout.sh"), 0o755)
	n.Boot()
	return n
}

// survive does what Drover does after the boot. Drover can do nothing until RKE2 runs.
func (m maintenance) survive(t *testing.T, cut Cut) {
	const task = stateDir + "/tasks/first"
	n := m.nodeAfter(t, cut)
	_, err := n.Try("test -e " + task + "/begun")
	hasBegun := err == nil
	if hasBegun {
		n.Await("[ -e " + task + "/switch.result ]")
	}
	n.awaitRKE2()
	switch {
	case hasBegun && n.Run("head -n 1 "+task+"/switch.result") == string(nodetask.Canceled):
		n.do(nodetask.Read, "first", nodetask.Canceled, "interrupted before the first change")
		m.carryOut(n, "second")
	case !hasBegun && m.prepare(n, "first").State == nodetask.Blocked:
		m.carryOut(n, "second")
	default:
		n.do(nodetask.Switch, "first", m.result, m.parts...)
	}
	m.wantOutcome(n)
}

// lateSuccess is an upgrade that has failed, until an operator has corrected a setting.
func lateSuccess() story {
	m := maintenance{
		change: upgrade(minor, withBadFlag), fails: true, result: nodetask.Failed, release: minor, data: "present v1.35",
	}
	record := func(t *testing.T, l layout) []Cut {
		n := m.newNode(t, l, nil)
		m.carryOut(n, "first")
		n.Await("! systemctl is-active drover-task")
		n.Run("sed -i /bad-flag/d " + configPath + "; systemctl restart rke2-server; sync")
		written := false
		// RKE2 writes a key just before the first sync. An earlier key would reach the disk while the task checks the health.
		hasResult := func(at Instant) bool {
			if !written {
				_, err := n.Try("cd " + dataDir + "/agent; rm client-kubelet.key; echo new >client-kubelet.key")
				written = err == nil
			}
			return strings.HasSuffix(at.What, "/tasks/first") && !strings.HasPrefix(at.What, "sync -f")
		}
		return cutsOf(n.Host, l.commits, hasResult, func() { n.do(nodetask.Read, "first", nodetask.Succeeded) })
	}
	return story{"late-success", record, func(t *testing.T, cut Cut) {
		n := m.nodeAfter(t, cut)
		if !strings.HasPrefix(cut.Name, theEnd) {
			n.do(nodetask.Read, "first", nodetask.Succeeded)
		}
		m.wantOutcome(n)
	}}
}

func online(*machine) string { return "{}" }

func offline(m *machine) string {
	m.AddAirGapArtifacts(release)
	return "agentConfig: {airGapped: true}"
}

// restoring gives the host a snapshot in the format of the stand-in for RKE2.
func restoring(m *machine) string {
	key := sha256.Sum256([]byte(secret + "-token"))
	m.restore = "/snapshot"
	m.Write(m.restore, fmt.Appendf(nil, `{"Value": "earlier", "Minor": "v1.34", "Bootstrap": "/bootstrap/%.6x", "Files": {"server/tls/service.key": "key"}}`, key), 0o600)
	return "serverConfig: {etcd: {backupConfig: {s3: {endpoint: s3.invalid, bucket: backups}}}}"
}

// firstBoot begins when the script has told cloud-init to run it again. Before that, cloud-init itself may be damaged.
func firstBoot(name string, role render.Role, manifest func(*machine) string) story {
	data := "empty v1.34"
	record := func(t *testing.T, l layout) []Cut {
		m := newSerialMachine(t, role)
		l.build(m.Host)
		m.seed(manifest(m))
		if m.restore != "" {
			data = "earlier v1.34"
		}
		resumes := false
		counts := func(Instant) bool {
			_, err := os.Stat(m.mountOf(l.disks[0]) + "/files/var/lib/cloud/scripts/per-boot/rke2-bootstrap")
			resumes = resumes || err == nil
			return resumes
		}
		return cutsOf(m.Host, AllJournals, counts, func() {
			m.Boot()
			m.awaitBoot()
			m.wantSuccess()
		})
	}
	return story{name, record, func(t *testing.T, cut Cut) {
		m := &machine{Host: After(t, cut), role: role}
		m.Boot()
		m.Await("[ -e /run/cloud-init/result.json ]")
		m.awaitRKE2()
		m.wantRunning()
		m.wantNo(render.FailurePath, hooks)
		m.wantWholeFiles()
		if role != render.Worker {
			m.want("etcdctl get", data)
		}
	}}
}

func onlyRoot(d Disk) bool { return d.Name == RootDisk }

// cleanup: the provider takes a host for free when the commands have ended. Until then, it repeats them.
func cleanup(name string, commits func(layout) Journals) story {
	record := func(t *testing.T, l layout) []Cut {
		m, own := newSerialMachine(t, render.FirstServer), readSSHTemplate(t, "own")
		l.build(m.Host)
		m.Write(uninstaller, file(t, "rke2-uninstall.sh"), 0o755)
		m.owner, m.infrastructure = own.owner(), remoteMachine
		m.bootstrap(`{}`)
		m.Run("etcdctl value present; sync")
		cuts := cutsOf(m.Host, commits(l), func(Instant) bool { return true }, func() { m.cleanUp(own) })
		m.want("pgrep --full 'etcd --config-fil[e]'", "")
		return cuts
	}
	return story{name, record, func(t *testing.T, cut Cut) {
		m := &machine{Host: After(t, cut), role: render.FirstServer}
		m.Boot()
		m.Await("[ -e /run/cloud-init/result.json ]")
		if !strings.HasPrefix(cut.Name, theEnd) {
			m.cleanUp(readSSHTemplate(t, "own"))
		}
		m.want("cat /etc/rancher/rke2-bootstrap/used", "cleaned")
		m.wantCleaned()
		m.want("grep -la present /var/lib/rke2-previous.*/server/db/etcd/member/snap/db | head -n 1 | wc -l", "1")
	}}
}
