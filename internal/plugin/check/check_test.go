package check

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/version"
)

const day = 24 * time.Hour

var now = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

func known[T any](value T) model.Fact[T] { return model.Known(value, now) }

// ready returns three servers that may be upgraded from v1.36.3 to v1.37.1.
func ready() *upgrade {
	u := &upgrade{Options{MinUptime: day, MaxSnapshotAge: day}, Facts{
		Namespace: "shop", Name: "prod", Hosts: known(make([]Host, 5)),
		Observation: model.Observation{
			Now: now, ControlPlane: model.ControlPlane{Name: "prod-cp", Replicas: 3, MaxSurge: 1, Initialized: true},
			Etcd: model.Etcd{Members: known([]model.Member{}), Path: model.PortForward}, Workers: model.Workers{Desired: 2, Available: 2},
		},
		Settings:  []Settings{{Object: "RKE2ControlPlane prod-cp", Added: known(Admission{})}, {Added: known(Admission{})}},
		Holds:     known([]Hold{}),
		Kubelets:  known(map[string][]string{"v1.36.3+rke2r1": {"w1", "w2"}}),
		Databases: map[uint64]model.Fact[Database]{},
		Backup:    Backup{HasBucket: true, TakenAt: []time.Time{now.Add(-2 * day), now.Add(-3 * time.Hour)}},
		Plan:      known(Plan{Settled: true, Replaced: 3}),
	}}
	u.to("v1.37.1+rke2r1")
	for i, name := range []string{"cp-a", "cp-b", "cp-c"} {
		s, id := &u.Observation, uint64(i+1)
		s.Machines = append(s.Machines, model.Machine{
			Name: name, NodeName: name, Version: "v1.36.3+rke2r1", Node: known(model.Node{Exists: true, Ready: model.ConditionTrue}),
			Components: map[string]model.Fact[bool]{"etcd": known(true), "kube-apiserver": known(true)},
		})
		s.Etcd.Members.Value = append(s.Etcd.Members.Value, model.Member{ID: id, Name: name, Machine: name, Version: "3.6.14", Answers: known(true)})
		u.APIServers = append(u.APIServers, APIServer{Name: "Machine " + name, Usage: known(Usage{Uptime: time.Duration(9-i) * day})})
		u.Databases[id] = known(Database{Size: 200 << 20, InUse: 100 << 20, Quota: 2 << 30})
		u.Expiries = append(u.Expiries, Expiry{Subject: "the certificate of Machine " + name, At: known(now.Add(time.Duration(300-i) * day))})
	}
	return u
}

func (u *upgrade) to(release string) {
	u.Target, _ = version.Parse(release)
	u.Observation.ControlPlane.Version = release
}

func (u *upgrade) member(i int) *model.Member { return &u.Observation.Etcd.Members.Value[i] }

func (u *upgrade) called(server int, removedIn string) {
	u.APIServers[server].Usage.Value.Deprecated = []API{{Name: "networking.k8s.io/v1beta1 servicecidrs", RemovedIn: removedIn}}
}

func (u *upgrade) hold(pod string, drain Drain, limit time.Duration) {
	u.Holds.Value = append(u.Holds.Value, Hold{
		Namespace: "shop", Pod: pod, Node: "w1", Drain: drain, Limit: limit,
		Why: "PodDisruptionBudget cart allows 0 disruptions: 1 healthy pod, 1 required", Unblock: "add healthy pods, or change the budget",
	})
}

func (u *upgrade) database(size, inUse, quota int64) {
	u.Databases[2] = known(Database{Size: size << 20, InUse: inUse << 20, Quota: quota << 20})
}

func (u *upgrade) tried(trial model.Fact[Trial]) {
	u.TaskPods = []TaskPod{{"w1", trial}, {"w2", trial}}
}

func (u *upgrade) judge() Cluster { return Judge(u.Options, u.Facts) }

func (c Cluster) check(name Name) Check {
	return c.Checks[slices.IndexFunc(c.Checks, func(c Check) bool { return c.Name == name })]
}

func TestEachCheck(t *testing.T) {
	for _, test := range []struct {
		name    Name
		want    Result
		message string
		given   func(*upgrade)
	}{
		{Version, Passed, "v1.37.1+rke2r1 can follow v1.36.3+rke2r1", func(*upgrade) {}},
		{Version, Passed, "already run", func(u *upgrade) { u.to("v1.36.3+rke2r1") }},
		{Version, Blocked, "refused", func(u *upgrade) { u.Step.Errors = []string{"refused"} }},
		{Version, Warning, "air gap", func(u *upgrade) { u.Step.Warnings = []string{"air gap"} }},
		{Version, Blocked, "more than one minor version ahead of version v1.35.2", func(u *upgrade) { u.Observation.Machines[1].Runs = "v1.35.2+rke2r1" }},
		{Version, Blocked, "lower than version v1.38.0+rke2r1 that Node cp-b", func(u *upgrade) { u.Observation.Machines[1].Runs = "v1.38.0+rke2r1" }},
		{Version, Warning, "Node cp-b runs the later version", func(u *upgrade) { u.to("v1.36.4+rke2r1"); u.Observation.Machines[1].Runs = "v1.36.5+rke2r1" }},
		{Version, Blocked, "more than one minor version", func(u *upgrade) { u.to("v1.38.0+rke2r1"); u.Observation.Rotation = &model.Rotation{} }},

		{TaskPods, Passed, "no host is changed in place", func(*upgrade) {}},
		{TaskPods, Passed, "has room on 2 Nodes", func(u *upgrade) { u.tried(known(Trial{})) }},
		{TaskPods, Blocked, "Node w1 is full", func(u *upgrade) { u.tried(known(Trial{Refusal: "Node w1 is full"})) }},
		{TaskPods, Blocked, "Node w1, w2: a policy changes hostPID", func(u *upgrade) { u.tried(known(Trial{Fatal: []string{"hostPID"}})) }},
		{TaskPods, Unknown, "may not work", func(u *upgrade) { u.tried(known(Trial{Doubtful: []string{"runtimeClassName"}})) }},
		{TaskPods, Unknown, "no permission", func(u *upgrade) { u.tried(model.Unknown[Trial]("no permission", now)) }},
		{Rollout, Blocked, "because of a quota", func(u *upgrade) { u.Observation.Machines[0].MirrorRefusal = "of a quota" }},

		{RemovedAPIs, Passed, "on 3 API servers in the last 7d0h", func(u *upgrade) { u.called(0, "1.38"); u.called(1, "") }},
		{RemovedAPIs, Passed, "a patch release removes no API", func(u *upgrade) { u.APIServers = nil }},
		{RemovedAPIs, Blocked, "which Kubernetes 1.37 removes (seen on Machine cp-c)", func(u *upgrade) { u.called(2, "1.37") }},
		{RemovedAPIs, Blocked, "which Kubernetes 1.9 removes", func(u *upgrade) { u.called(2, "1.9") }},
		{RemovedAPIs, Blocked, "seen on Machine cp-a", func(u *upgrade) { u.called(0, "1.37"); u.APIServers[0].Usage.Value.Uptime = 0 }},
		{RemovedAPIs, Unknown, "on Machine cp-b started 23h0m ago", func(u *upgrade) { u.APIServers[1].Usage.Value.Uptime = 23 * time.Hour }},
		{RemovedAPIs, Unknown, "has disabled metrics", func(u *upgrade) { u.APIServers[1].Usage.Value.DisablesMetrics = true }},
		{RemovedAPIs, Passed, "no call", func(u *upgrade) { u.called(1, ""); u.APIServers[1].Usage.Value.DisablesMetrics = true }},
		{RemovedAPIs, Unknown, "on Machine cp-b are unknown: no route", func(u *upgrade) {
			u.APIServers[1].Usage = model.Unknown[Usage]("no route", now)
			u.APIServers = append(u.APIServers, APIServer{Endpoint: true, Usage: known(Usage{Uptime: 9 * day})})
		}},

		{RemovedFlags, Blocked, "RKE2ControlPlane prod-cp: flag", func(u *upgrade) { u.Settings[0].Added.Value.Errors = []string{"flag"} }},
		{RemovedFlags, Unknown, "forbidden", func(u *upgrade) { u.Settings[0].Added = model.Unknown[Admission]("forbidden", now) }},
		{RemovedFlags, Unknown, "does not know what RKE2 1.38 changes", func(u *upgrade) { u.to("v1.38.0+rke2r1") }},
		{Charts, Unknown, "does not know what RKE2 1.38 changes", func(u *upgrade) { u.to("v1.38.0+rke2r1") }},
		{Hosts, Unknown, "does not know what RKE2 1.38 changes", func(u *upgrade) { u.to("v1.38.0+rke2r1") }},
		{Hosts, Unknown, "forbidden", func(u *upgrade) { u.Hosts = model.Unknown[[]Host]("forbidden", now) }},

		{Budgets, Blocked, "pod c0 on Node w1, c1 on Node w1, c2 on Node w1 and 2 more: Pod", func(u *upgrade) {
			for i := range 5 {
				u.hold(fmt.Sprint("c", i), Drained, 0)
			}
		}},
		{Budgets, Warning, "a drain ends after 2m0s", func(u *upgrade) { u.hold("c", Drained, 2*time.Minute) }},
		{Budgets, Blocked, "pod d on", func(u *upgrade) { u.hold("c", Drained, 2*time.Minute); u.hold("d", Drained, 0) }},
		{Budgets, Warning, "not changed in place", func(u *upgrade) { u.hold("c", DrainedIfReplaced, 0) }},
		{Budgets, Unknown, "may include a drain", func(u *upgrade) { u.hold("c", DrainUnknown, 0) }},

		{WorkerSkew, Passed, "between 1.34 and 1.37 on 3 workers", func(u *upgrade) { u.Kubelets.Value["v1.34.0"] = []string{"w3"} }},
		{WorkerSkew, Blocked, "Node w3: kubelet v1.33.9+rke2r1 would be more than 3", func(u *upgrade) { u.Kubelets.Value["v1.33.9+rke2r1"] = []string{"w3"} }},
		{WorkerSkew, Blocked, "would be newer", func(u *upgrade) { u.Kubelets.Value["v1.38.0+rke2r1"] = []string{"w3"} }},
		{WorkerSkew, Unknown, "no valid version", func(u *upgrade) { u.Kubelets.Value[""] = []string{"w3"} }},

		{EtcdVersion, Blocked, "member cp-c runs etcd 3.6.10", func(u *upgrade) { u.member(2).Version = "3.6.10" }},
		{EtcdVersion, Passed, "with etcd 3.6.11, 3.6.14", func(u *upgrade) { u.member(2).Version = "3.6.11" }},
		{EtcdVersion, Unknown, "cp-c has not reported", func(u *upgrade) { u.member(2).Version = "" }},
		{EtcdVersion, Unknown, "does not know the etcd version", func(u *upgrade) { u.to("v1.37.0-rc1+rke2r1") }},
		{EtcdAlarms, Blocked, "cp-b has the alarm CORRUPT", func(u *upgrade) { u.member(1).Alarms = []string{"CORRUPT"} }},
		{EtcdAlarms, Unknown, "supervisor", func(u *upgrade) { u.Observation.Etcd.Path = model.Supervisor }},
		{EtcdAlarms, Skipped, "external datastore", func(u *upgrade) { u.Observation.ControlPlane.Datastore = model.External }},
		{EtcdAlarms, Unknown, "etcd is unreachable", func(u *upgrade) {
			u.Observation.ControlPlane.Datastore, u.Observation.Etcd = model.Inaccessible, model.Etcd{}
		}},
		{EtcdSpace, Passed, "799 MiB of 1000 MiB (79%)", func(u *upgrade) { u.database(799, 799, 1000) }},
		{EtcdSpace, Warning, "cp-b has 800 MiB of 1000 MiB (80%), with 10 MiB in use", func(u *upgrade) { u.database(800, 10, 1000) }},
		{EtcdSpace, Warning, "(99%)", func(u *upgrade) { u.database(999, 949, 1000) }},
		{EtcdSpace, Blocked, "(95%)", func(u *upgrade) { u.database(950, 950, 1000) }},
		{EtcdSpace, Blocked, "(100%)", func(u *upgrade) { u.database(1000, 10, 1000) }},
		{EtcdSpace, Passed, "9000 MiB and no quota", func(u *upgrade) { u.database(9000, 9000, -1) }},
		{EtcdSpace, Unknown, "cp-b is unknown", func(u *upgrade) { delete(u.Databases, 2) }},

		{Snapshot, Passed, "3h0m old", func(*upgrade) {}},
		{Snapshot, Warning, "3h0m old", func(u *upgrade) { u.MaxSnapshotAge = time.Hour }},
		{Snapshot, Warning, "2d0h old", func(u *upgrade) { u.Backup.TakenAt[1] = now.Add(day) }},
		{Snapshot, Warning, "no snapshot is known", func(u *upgrade) { u.Backup.TakenAt = nil }},
		{Snapshot, Passed, "snapshotBefore", func(u *upgrade) { u.Backup.TakenAt, u.Observation.RolloutSnapshot = nil, &model.RolloutSnapshot{} }},
		{Snapshot, Warning, "no bucket", func(u *upgrade) { u.Backup = Backup{} }},
		{Snapshot, Warning, "die with the disk", func(u *upgrade) { u.Backup.HasBucket, u.Backup.OnHost = false, true }},
		{Snapshot, Unknown, "denied", func(u *upgrade) { u.Backup.Incomplete = "denied" }},
		{Snapshot, Unknown, "denied", func(u *upgrade) { u.Backup = Backup{OnHost: true, Incomplete: "denied"} }},

		{Certificates, Passed, "2026-10-27", func(*upgrade) {}},
		{Certificates, Warning, "cp-b expires on 2026-01-31", func(u *upgrade) { u.Expiries[1].At.Value = now.Add(29 * day) }},
		{Certificates, Blocked, "cp-b expires in 23h0m", func(u *upgrade) { u.Expiries[1].At.Value = now.Add(23 * time.Hour) }},
		{Certificates, Blocked, "cp-b expired on 2026-01-01", func(u *upgrade) { u.Expiries[1].At.Value = now.Add(-day) }},
		{Certificates, Blocked, "in the window of Saturday", func(u *upgrade) {
			u.Expiries[1].At.Value = now.Add(5 * day)
			u.Observation.ControlPlane.ClosedWindow = &model.ClosedWindow{OpensAt: now.Add(6 * day), Opening: "Saturday"}
		}},
		{Certificates, Unknown, "cp-b is unknown", func(u *upgrade) { u.Expiries[1].At = model.Fact[time.Time]{} }},

		{Rollout, Blocked, "kube-apiserver of Machine cp-b is not healthy", func(u *upgrade) { u.Observation.Machines[1].Components["kube-apiserver"] = known(false) }},
		{Rollout, Unknown, "static pods of Machine cp-b", func(u *upgrade) { u.Observation.Machines[1].Components["etcd"] = model.Fact[bool]{} }},
		{Rollout, Unknown, "cp-b is unreachable", func(u *upgrade) { u.member(1).Answers = model.Fact[bool]{} }},
		{Rollout, Blocked, "Node cp-b of Machine cp-b is not Ready", func(u *upgrade) {
			u.member(1).Answers, u.Observation.Machines[1].Node.Value.Ready = model.Fact[bool]{}, model.ConditionUnknown
		}},
		{Rollout, Blocked, "spec.paused", func(u *upgrade) { u.Plan.Value.Paused = []string{"spec.paused"} }},
		{Rollout, Blocked, "held", func(u *upgrade) { u.Plan = known(Plan{Waits: []model.Wait{{Rule: plan.HoldRollout, Message: "held"}}}) }},
		{Rollout, Blocked, "the check etcd-version names", func(u *upgrade) { u.Plan = known(Plan{Waits: []model.Wait{{Rule: plan.EtcdUpgradePath}}}) }},
		{Rollout, Blocked, "too old", func(u *upgrade) {
			u.Skip, u.Plan = []string{"etcd-version"}, known(Plan{Waits: []model.Wait{{Rule: plan.EtcdUpgradePath, Message: "too old"}}})
		}},
		{Rollout, Blocked, "health check cart fails: 0 of 2", func(u *upgrade) {
			u.Observation.FailingChecks = []model.FailingCheck{{Name: "cart", Problem: "0 of 2"}}
		}},
		{Rollout, Unknown, "health check cart: not read", func(u *upgrade) {
			u.Observation.FailingChecks, u.Observation.Machines[0].Deleting = []model.FailingCheck{{Name: "cart", Problem: "not read"}}, true
		}},
		{Rollout, Unknown, "does not end", func(u *upgrade) { u.Plan = known(Plan{}) }},
		{Rollout, Unknown, "permission", func(u *upgrade) { u.Plan.Value.Doubt = "permission" }},
		{Rollout, Blocked, "being deleted", func(u *upgrade) { u.Observation.Cluster.Deleting = true }},
	} {
		t.Run(fmt.Sprint(test.name, " ", test.want, " ", test.message), func(t *testing.T) {
			g, u := NewWithT(t), ready()
			test.given(u)
			before := fmt.Sprint(u.Observation.Machines, u.Observation.Etcd)
			got := u.judge().check(test.name)
			g.Expect(got.Result).To(Equal(test.want), "%+v", got)
			g.Expect(got.Findings[0].Message).To(ContainSubstring(test.message))
			g.Expect(fmt.Sprint(u.Observation.Machines, u.Observation.Etcd)).To(Equal(before), "the checks share the facts")
		})
	}
}

func TestSnapshotsOnTheHostMustBeRecentToo(t *testing.T) {
	g, u := NewWithT(t), ready()
	u.Backup.HasBucket, u.Backup.OnHost = false, true
	g.Expect(u.judge().check(Snapshot).Findings).To(HaveLen(1))
	u.Backup.TakenAt = nil
	g.Expect(u.judge().check(Snapshot).Findings).To(ContainElement(HaveField("Message", ContainSubstring("no snapshot is known on the host"))))
}

func TestTheWorstResultCounts(t *testing.T) {
	g, u := NewWithT(t), ready()
	var clusters []Cluster
	for _, step := range []struct {
		want Result
		add  func()
	}{
		{Passed, func() { u.Skip = []string{"etcd-space"}; u.database(9, 9, 1) }},
		{Warning, func() { u.Backup = Backup{} }},
		{Unknown, func() { u.Kubelets.Known = false }},
		{Blocked, func() { u.called(0, "1.37") }},
	} {
		step.add()
		clusters = append([]Cluster{u.judge()}, clusters...)
		g.Expect(clusters[0].Result).To(Equal(step.want))
		g.Expect(NewReport(u.Options, clusters).Result).To(Equal(step.want))
		g.Expect(NewReport(u.Options, clusters).Warns()).To(Equal(step.want != Passed))
	}
}

func TestACauseIsShownOnce(t *testing.T) {
	g, u := NewWithT(t), ready()
	u.Plan = known(Plan{Paused: []string{"spec.paused"}, Waits: []model.Wait{{Rule: plan.RespectPause}}})
	g.Expect(u.judge().check(Rollout).Findings).To(HaveLen(1))
	u.Unreachable, u.Step.Warnings = "no route", []string{"air gap"}
	for _, text := range []string{NewReport(u.Options, []Cluster{u.judge()}).Text(), Table{}.Rows(u.judge())} {
		g.Expect(strings.Count(text, "no route")).To(Equal(1), text)
		g.Expect(text).To(And(ContainSubstring("air gap"), ContainSubstring("etcd-alarms")))
	}
}

func TestTableOfManyClusters(t *testing.T) {
	g, table, u := NewWithT(t), Table{Width: 9}, ready()
	g.Expect(table.Rows(u.judge())).To(Equal("shop/prod  all            passed   15 passed\n"))
	for i := range maxShown + 2 {
		u.Step.Errors = append(u.Step.Errors, fmt.Sprint("\x1b[2J", i))
	}
	g.Expect(table.Rows(u.judge())).To(And(HaveSuffix("BLOCKED  2 more: use -o json\n"), Not(ContainSubstring("\x1b"))))
	u.Unreadable = "forbidden"
	g.Expect(table.Rows(u.judge())).To(Equal("shop/prod  version        UNKNOWN  forbidden\n" +
		strings.Repeat(" ", 35) + "Also unknown: " + strings.Join(Names()[1:], ", ") + "\n"))
}

func TestWorkersThatAreUnavailable(t *testing.T) {
	g, u := NewWithT(t), ready()
	u.Observation.Workers = model.Workers{Desired: 3, Available: 1, Groups: []model.WorkerGroup{{Unavailable: "1 of 3"}}}
	g.Expect(NewReport(u.Options, []Cluster{u.judge()}).Text()).To(MatchRegexp(`workers +warning +1 of 3`))
	u.Observation.Workers.Available = 0
	g.Expect(NewReport(u.Options, []Cluster{u.judge()}).Text()).To(MatchRegexp(`workers +BLOCKED +no worker is available`))
}

func TestTheGuideShowsWhatIsPrinted(t *testing.T) {
	g, u := NewWithT(t), ready()
	u.called(1, "1.37")
	u.hold("cart-0", Drained, 0)
	page, err := os.ReadFile("../../../docs/upgrade.md")
	g.Expect(err).NotTo(HaveOccurred())
	if text := NewReport(u.Options, []Cluster{u.judge()}).Text(); !strings.Contains(string(page), text) {
		t.Errorf("the guide does not show:\n%s", text)
	}
	for _, name := range Names() {
		g.Expect(os.ReadFile("../../../docs/reference/commands.md")).To(ContainSubstring("| `" + name + "` |"))
	}
}

func TestAdviceForCertificatesOfWorkers(t *testing.T) {
	for want, e := range map[string]Expiry{
		"set spec.rollout.inPlace.mode, so that": {At: known(now.Add(5 * day)), RenewalLacks: "spec.rollout.inPlace.mode"},
		"let Drover restart the worker":          {At: known(now.Add(5 * day))},
		"restart rke2-agent on the host":         {At: known(now.Add(-day))},
	} {
		e.Worker = true
		u := &upgrade{Facts: Facts{Observation: model.Observation{Now: now}, Expiries: []Expiry{e}}}
		if got := u.certificates()[0].Advice; !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
