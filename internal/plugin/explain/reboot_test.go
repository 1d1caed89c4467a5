package explain

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/model"
)

func TestHeadlineNamesReboots(t *testing.T) {
	g := NewWithT(t)
	server := healthy(3).at("cp-b", model.StepSwitch, model.ChangeRunning, time.Minute, "")
	server.machine("cp-b").Due, server.machine("cp-b").Change.Purpose = []model.RestartPurpose{model.ForReboot}, model.ForReboot
	e := explained(server)
	g.Expect(e.Doing).To(Equal("rebooting hosts"))
	g.Expect(e.step()).To(Equal("the host reboots"))

	queue := model.WorkerQueue{Left: 1, Next: "w-a"}
	for want, workers := range map[string]model.WorkerRestarts{
		"rebooting hosts":                      {Reboots: queue},
		"renewing the certificates of workers": {Reboots: queue, Renewals: queue},
	} {
		in := healthy(3)
		in.Observation.WorkerRestarts = workers
		g.Expect(explained(in).Doing).To(Equal(want))
	}
}
