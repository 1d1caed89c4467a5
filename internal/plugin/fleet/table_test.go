package fleet

import (
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

func TestTableFitsTheTerminal(t *testing.T) {
	g := NewWithT(t)
	c := summary(waits("join", true))
	c.Name, c.Message = strings.Repeat("long-", 10)+"0042", strings.Repeat("表", 20)+strings.Repeat("x", 300)
	lines := func(limit int) []string { return (&Table{Namespaces: true}).Lines([]Cluster{c}, now, limit) }
	for limit := 1; limit < 200; limit++ {
		for _, line := range lines(limit) {
			g.Expect(len([]rune(line))+strings.Count(line, "表")).To(BeNumerically("<=", limit), line)
		}
	}
	g.Expect(lines(0)[1]).To(And(ContainSubstring(c.Name), HaveSuffix(c.Message)))
	g.Expect(strings.Fields(lines(120)[0])).To(HaveLen(11))
	g.Expect(strings.Fields(lines(80)[0])).To(Equal([]string{"NAMESPACE", "NAME", "STATE", "VERSION", "UPDATED", "SINCE", "MESSAGE"}))
	g.Expect(lines(80)[1]).To(MatchRegexp(`^shop +long-\S+…\S*0042 +blocked! +1.36.3 +3/3 +60m$`))
	c.Message = "Machine prod-servers-kzs7w is being drained: Pod shop/cart-0: cannot evict pod as it would violate the pod's disruption budget"
	g.Expect(strings.Fields(strings.Join(lines(80)[2:], ""))).To(Equal(strings.Fields(c.Message)))
}

func TestReplacementCountsOnceTheOutdatedServerIsGone(t *testing.T) {
	for want, replicas := range map[string]Replicas{
		"0/1": {Desired: 1, Current: 2, UpToDate: new(int32(1))},
		"2/3": {Desired: 3, Current: 4, UpToDate: new(int32(3))},
		"1/3": {Desired: 3, Current: 2, UpToDate: new(int32(1))},
		"3/3": {Desired: 3, Current: 5, UpToDate: new(int32(5))},
		"0/3": {Desired: 3, Current: 5, UpToDate: new(int32(0))},
	} {
		NewWithT(t).Expect((&Table{}).cells(Cluster{Replicas: replicas}, now)).To(HaveKeyWithValue(colUpdated, want))
	}
}

func TestMessagesDoNotControlTheTerminal(t *testing.T) {
	c := summary()
	c.Message, c.Version = "a\x1b[2J\r\nb\u202e\u009b", "\x1b]0;x\a"
	NewWithT(t).Expect((&Table{Wide: true}).Lines([]Cluster{c}, now, 0)[1]).To(And(HaveSuffix("a\ufffd[2J  b\ufffd\ufffd"), ContainSubstring(" \ufffd]0;x\ufffd ")))
}

func TestCells(t *testing.T) {
	runs := func(versions ...string) change {
		return func(cp *plane) {
			for _, v := range versions {
				cp.Status.Versions = append(cp.Status.Versions, clusterv1.StatusVersion{Version: v})
			}
		}
	}
	for _, c := range []struct {
		change              change
		column, short, wide string
	}{
		{runs("v1.36.3+rke2r1"), colVersion, "1.36.3", "v1.36.3+rke2r1"},
		{runs("v1.35.9+rke2r1", "v1.36.2+rke2r1", "v1.36.3+rke2r1"), colVersion, "1.35.9->1.36.3", "v1.35.9+rke2r1,v1.36.2+rke2r1->v1.36.3+rke2r1"},
		{runs("v1.36.3+rke2r1", "v1.36.3+rke2r2"), colVersion, "1.36.3r2->1.36.3", "v1.36.3+rke2r2->v1.36.3+rke2r1"},
		{func(cp *plane) { cp.Status.Version = "v1.36.2+rke2r1" }, colVersion, "1.36.2->1.36.3", "v1.36.2+rke2r1->v1.36.3+rke2r1"},
		{edited(0), colUpdated, "-", "-"},
		{edited(-time.Minute), colSince, "0s", "0s"},
		{expires(3*day, nil), colCert, "3d!", "3d!"},
	} {
		for wide, want := range map[bool]string{false: c.short, true: c.wide} {
			if got := (&Table{Wide: wide}).cells(summary(c.change), now)[c.column]; got != want {
				t.Errorf("%s is %q, want %q", c.column, got, want)
			}
		}
	}
}

func TestWaves(t *testing.T) {
	g := NewWithT(t)
	inWave := func(name, order string, state State) Cluster {
		cp := &controlplanev1.RKE2ControlPlane{Status: controlplanev1.RKE2ControlPlaneStatus{Wave: &controlplanev1.WaveStatus{Revision: 1}}}
		cp.Annotations = map[string]string{controlplanev1.RolloutOrderAnnotation: order}
		return Cluster{Name: name, State: state, NeedsOperator: state == Blocked, Wave: ClusterOf(cp).Wave}
	}
	all := []Cluster{inWave("a", "10", Queued), inWave("b", "2", Queued), inWave("c", "-1", Blocked), inWave("d", "-1", Ready), inWave("e", "unlimited", Ready)}
	slices.SortFunc(all, Compare)
	var cells []string
	for _, line := range (&Table{}).Lines(all, now, 0) {
		cells = append(cells, strings.Join(strings.Fields(line)[:3], " "))
	}
	g.Expect(cells).To(Equal([]string{"NAME STATE WAVE", "c blocked! -1", "b queued 2", "a queued 10", "d ready -1", "e ready -"}))
	g.Expect(Summarize(all).Text()).To(HaveSuffix(" Ready: 1/2 in wave -1 (!), 0/1 in wave 2, 0/1 in wave 10."))

	without := &controlplanev1.RKE2ControlPlane{}
	without.Annotations = map[string]string{controlplanev1.RolloutOrderAnnotation: "1"}
	g.Expect((&Table{}).Lines([]Cluster{ClusterOf(without)}, now, 0)[0]).NotTo(ContainSubstring(colWave))
}
