package report

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/drover-project/drover/internal/model"
)

// etcdText returns status.etcd as the tolerance, and the role and problem of each member.
func etcdText(r Report) string {
	if r.Status.Etcd == nil {
		return "not set"
	}
	tolerance, _ := json.Marshal(r.Status.Etcd.FailureTolerance)
	parts := []string{string(tolerance)}
	for _, m := range r.Status.Etcd.Members {
		parts = append(parts, strings.TrimSpace(fmt.Sprint(m.Machine, " ", m.Role, " ", m.Problem)))
	}
	return strings.Join(parts, "; ")
}

func TestEtcdStatus(t *testing.T) {
	const allHealthy = "1; cp-a Leader; cp-b Voter; cp-c Voter"
	members := func(in *Input) []model.Member { return in.Observation.Etcd.Members.Value }
	for name, c := range map[string]struct {
		change func(*Input)
		want   string
	}{
		"sorted by name":   {func(in *Input) { slices.Reverse(members(in)) }, allHealthy},
		"a member is down": {func(in *Input) { silent(in, 2) }, "0; cp-a Leader; cp-b Voter; cp-c Voter does not respond"},
		"quorum is lost":   {func(in *Input) { silent(in, 1); silent(in, 2) }, "-1; cp-a Leader; cp-b Voter does not respond; cp-c Voter does not respond"},
		"a learner":        {func(in *Input) { members(in)[2].Learner = true }, "0; cp-a Leader; cp-b Voter; cp-c Learner"},
		"an alarm":         {func(in *Input) { members(in)[1].Alarms = []string{"NOSPACE"} }, "1; cp-a Leader; cp-b Voter has the alarm NOSPACE; cp-c Voter"},
		"unknown is neither healthy nor lost": {func(in *Input) {
			members(in)[1].Answers, members(in)[2].Answers = model.Unknown[bool]("no path", now), model.Unknown[bool]("no path", now)
		}, "null; cp-a Leader; cp-b Voter is unreachable; cp-c Voter is unreachable"},
		"the list is unknown":      {func(in *Input) { in.Observation.Etcd.Members.Known = false }, "null"},
		"a short loss of contact":  {silence, allHealthy},
		"a long loss of contact":   {func(in *Input) { silence(in); in.LastContact = now.Add(-ContactGrace) }, "null"},
		"no contact since a start": {func(in *Input) { silence(in); in.LastContact = time.Time{} }, "null"},
		"no leader gets no grace":  {func(in *Input) { silence(in); in.Observation.Etcd.Leaderless = []string{"node-cp-a"} }, "-1"},
		"an external datastore":    {func(in *Input) { in.Observation.ControlPlane.Datastore = model.External }, "not set"},
		"no access to etcd":        {func(in *Input) { in.Observation.ControlPlane.Datastore = model.Inaccessible }, "null"},
		"no server has started": {func(in *Input) {
			in.ControlPlane.Status.Initialization.ControlPlaneInitialized, in.Observation.ControlPlane.Initialized = nil, false
		}, "not set"},
	} {
		t.Run(name, func(t *testing.T) {
			in := healthy(3)
			in.ControlPlane.Status = Make(in).Status
			c.change(&in)
			NewWithT(t).Expect(etcdText(Make(in))).To(Equal(c.want))
		})
	}
}

func TestEtcdStatusIgnoresLagsAndErrorTexts(t *testing.T) {
	status := func(n uint64, alarms ...string) any {
		in := healthy(5)
		members := in.Observation.Etcd.Members.Value
		members[0].Lag, members[1].Lag, members[2].Alarms = n, model.MaxLag+n, alarms
		members[3].Answers = model.Unknown[bool](fmt.Sprint("attempt ", n), now)
		silent(&in, 4)
		members[4].Answers.Reason = fmt.Sprint("timeout after ", n)
		return Make(in).Status.Etcd
	}
	NewWithT(t).Expect(status(1, "CORRUPT", "NOSPACE")).To(Equal(status(2, "NOSPACE", "CORRUPT")))
}

func TestEtcdStatusFitsTheSchema(t *testing.T) {
	g, in := NewWithT(t), healthy(1)
	for range 40 {
		in.Observation.Etcd.Members.Value = append(in.Observation.Etcd.Members.Value, model.Member{
			Name: strings.Repeat("ä", 600), Answers: model.Known(true, now), Alarms: []string{strings.Repeat("A", 600)},
		})
	}
	members := Make(in).Status.Etcd.Members
	g.Expect(members).To(HaveLen(32))
	g.Expect(len(members[1].Name)).To(BeNumerically("~", 511, 1))
	g.Expect(members[1].Problem).To(HaveLen(512))
}

func TestCertificatesExpireAt(t *testing.T) {
	g, in := NewWithT(t), healthy(3)
	g.Expect(Make(in).Status.CertificatesExpireAt).To(BeZero())
	first, second := metav1.NewTime(now.AddDate(0, 1, 0)), metav1.NewTime(now.AddDate(1, 0, 0))
	in.Machines[0].Status.CertificatesExpiryDate, in.Machines[1].Status.CertificatesExpiryDate = second, first
	g.Expect(Make(in).Status.CertificatesExpireAt).To(Equal(first))

	in.Observation.Machines[1].Deleting = true
	in.ControlPlane.Status = Make(in).Status
	g.Expect(in.ControlPlane.Status.CertificatesExpireAt).To(Equal(first), "a server that is being drained")
	in.Observation.Etcd.Members.Value = slices.Delete(in.Observation.Etcd.Members.Value, 1, 2)
	g.Expect(Make(in).Status.CertificatesExpireAt).To(Equal(second), "a server that has left")
}
