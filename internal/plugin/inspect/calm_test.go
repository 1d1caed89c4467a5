package inspect

import (
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/test/support/reporttest"
)

// seenBy returns what the plugin sees of a Plane. The plugin has just started, and has measured no health.
func seenBy(p *reporttest.Plane) *Seen {
	s := p.Observation
	s.HealthyFor = 0
	sc := &scope.Scope{ControlPlane: p.Object, Cluster: &clusterv1.Cluster{ObjectMeta: metav1.ObjectMeta{Name: s.Cluster.Name}}}
	if s.Cluster.Deleting {
		sc.Cluster.DeletionTimestamp = new(metav1.NewTime(s.Now))
	}
	return &Seen{scope: sc, Observation: s, reported: Reported(p.Object)}
}

func planOf(v *Seen) (Outlook, error) {
	var o Outlook
	o.assume(v)
	err := o.addSteps(v)
	return o, err
}

func TestAHealthyClusterNeverAlarms(t *testing.T) {
	calm := []fleet.State{fleet.Provisioning, fleet.Scaling, fleet.RollingOut, fleet.Deleting, fleet.Ready}
	headlines, states := map[string]bool{}, map[fleet.State]bool{}
	reporttest.EachHealthyMoment(t, func(name string, p *reporttest.Plane) {
		row := fleet.Describe(seenBy(p).scope.Cluster, p.Object, p.Now)
		status := strings.Join((&fleet.Table{}).Lines([]fleet.Cluster{row}, p.Now, 0), "\n")
		e := explain.Explain(seenBy(p).input())
		outlook, err := planOf(seenBy(p))
		if err != nil {
			t.Errorf("%s: plan: %v", name, err)
			return
		}
		for view, text := range map[string]string{"status": status, "explain": e.Text(), "plan": outlook.Text()} {
			if alarm := reporttest.Alarm.FindString(text); alarm != "" {
				t.Errorf("%s: %s says %q:\n%s", name, view, alarm, text)
			}
		}
		headline, _, _ := strings.Cut(e.Text(), "\n")
		if len(headline) > explain.HeadlineWidth || !strings.HasSuffix(headline, "Nothing needs you.") || len(e.Options) > 0 {
			t.Errorf("%s: explain is not calm:\n%s", name, e.Text())
		}
		if first, _, _ := strings.Cut(outlook.Text(), "\n"); strings.Contains(first, "removed") || outlook.Unfinished != "" {
			t.Errorf("%s: plan says: %s", name, first)
		}
		isNeeded := row.NeedsOperator || e.NeedsOperator || outlook.Blocked()
		if isNeeded || !slices.Contains(calm, row.State) || (row.State == fleet.Ready) != (e.State == explain.Settled) {
			t.Errorf("%s: the views disagree:\n%s\n%s\n%s", name, status, e.Text(), outlook.Text())
		}
		headlines[headline], states[row.State] = true, true
	})
	g := NewWithT(t)
	g.Expect(states).To(HaveLen(len(calm)))
	for _, want := range []string{
		"Not started yet: a new server is starting. Nothing needs you.", "Rolling out: a Node is being drained. Nothing needs you.",
		"Confirming health, 14s left. Nothing needs you.", "The only server restarts. Nothing needs you.", "The servers are ready. Nothing needs you.",
	} {
		g.Expect(headlines).To(HaveKey(want))
	}
}

// Under load, a replacement also has such moments.
func TestAShortFaultAlarmsNoView(t *testing.T) {
	for name, fault := range map[string]func(*reporttest.Plane){
		"no response": func(p *reporttest.Plane) {
			p.Disconnect()
			p.Etcd.Members.Reason = "dial tcp 192.0.2.1:6443: context deadline exceeded"
		},
		"pods are not ready": func(p *reporttest.Plane) {
			for _, m := range p.Machines {
				m.Components["kube-scheduler"] = model.Known(false, p.Now)
			}
		},
	} {
		p := reporttest.Healthy(time.Now(), "shop", "prod", "cp-a", "cp-b", "cp-c")
		p.Outdate(3)
		p.Report()
		fault(p)
		p.After(10 * time.Second)
		outlook, err := planOf(seenBy(p))
		g := NewWithT(t)
		g.Expect(err).NotTo(HaveOccurred(), name)
		g.Expect(outlook.Blocked()).To(BeFalse(), outlook.Text())
		for _, text := range []string{outlook.Text(), explain.Explain(seenBy(p).input()).Text()} {
			g.Expect(text).To(And(MatchRegexp(`^.*Nothing needs you yet\.\n`), Not(ContainSubstring("dial tcp"))), name)
		}
		g.Expect(fleet.ClusterOf(p.Object).Message).NotTo(ContainSubstring("dial tcp"))

		p.After(5 * time.Minute)
		g.Expect(explain.Explain(seenBy(p).input()).Text()).NotTo(ContainSubstring("Nothing needs you."), name)
	}
}

func TestPlanShowsRebootsThatWait(t *testing.T) {
	reporttest.EachHealthyMoment(t, func(name string, p *reporttest.Plane) {
		v := seenBy(p)
		if o, _ := planOf(v); !o.Settled || len(o.Events) > 0 {
			return
		}
		v.scope.ControlPlane = p.Object.DeepCopy()
		v.scope.ControlPlane.Spec.Rollout.RebootAfter = metav1.Date(2999, 3, 9, 9, 0, 0, 0, time.UTC)
		if o, _ := planOf(v); !strings.Contains(o.Text(), "Later: spec.rollout.rebootAfter reboots the hosts from 2999-03-09T09:00:00Z") {
			t.Errorf("%s: a later reboot is missing:\n%s", name, o.Text())
		}
		v.Observation.Machines = slices.Clone(v.Observation.Machines)
		v.Observation.Machines[0].Due = []model.RestartPurpose{model.ForReboot}
		v.Observation.ControlPlane.RolloutHeld = "freeze"
		if o, _ := planOf(v); !strings.Contains(o.Text(), "Hold: freeze") {
			t.Errorf("%s: the hold is missing:\n%s", name, o.Text())
		}
	})
}
