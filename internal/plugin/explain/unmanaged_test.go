package explain

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/model"
)

func TestUnmanagedServersAndMistypedNamesAreNamed(t *testing.T) {
	g, in := NewWithT(t), healthy(1)
	s := &in.Observation
	s.Etcd.Members.Value = append(s.Etcd.Members.Value, model.Member{ID: 9, Name: "by-hand-1a2b", Node: "by-hand", Answers: model.Known(true, now)})
	g.Expect(Explain(*in).Notes).To(BeEmpty())

	s.ControlPlane.UnmanagedServers = []string{"by-hand", "by-hnad", s.Machines[0].NodeName}
	g.Expect(Explain(*in).Notes).To(Equal([]string{
		"Drover does not upgrade or repair the servers that are listed as unmanaged: by-hand",
		"the annotation unmanaged-servers has names that match no server without a Machine: by-hnad, " + s.Machines[0].NodeName,
	}))

	s.Etcd.Members = model.Unknown[[]model.Member]("timeout", now)
	g.Expect(Explain(*in).Notes).To(ConsistOf(HavePrefix("Drover does not upgrade")), "an unread list proves no name wrong")
}
