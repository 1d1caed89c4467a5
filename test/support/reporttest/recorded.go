package reporttest

import (
	"bytes"
	"compress/gzip"
	"embed"
	"errors"
	"fmt"
	"io"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/trace"
)

// recordings are decision traces of the lab, from clusters of cluster-template-lab.yaml in which nothing fails. Each
// cluster is created, gets a version by replacement and another one in place with a health check, and is deleted.
//
//go:embed recordings/*.ndjson.gz
var recordings embed.FS

// EachHealthyMoment calls look for each recorded observation, after today's code has reported on it. The name says where
// the observation is recorded.
func EachHealthyMoment(t testing.TB, look func(name string, p *Plane)) {
	t.Helper()
	for _, file := range []string{"one-server", "three-servers"} {
		data, err := recordings.ReadFile("recordings/" + file + ".ndjson.gz")
		if err != nil {
			t.Fatal(err)
		}
		in, err := gzip.NewReader(bytes.NewReader(data))
		if err != nil {
			t.Fatal(err)
		}
		var p *Plane
		for records := trace.NewReader(in); ; {
			record, err := records.Next()
			if errors.Is(err, io.EOF) {
				break
			}
			if err != nil {
				t.Fatal(err)
			}
			if p == nil {
				p = New(record.Observation)
				p.Object.CreationTimestamp = metav1.NewTime(p.Now)
			}
			p.observe(record.Observation)
			look(fmt.Sprintf("%s, line %d", file, records.Line()), p)
			// A trace leaves out the observations for which the decision stays the same.
			if len(p.Machines) == 1 && p.Machines[0].MayBeDownForRestart() && p.Machines[0].Change.State == model.ChangeRunning {
				reconnect := p.Disconnect()
				p.observe(p.Observation)
				look(fmt.Sprintf("%s, line %d, without an API server", file, records.Line()), p)
				reconnect()
			}
		}
	}
}

// observe reports on the next observation, as a manager without a limit of rollouts.
func (p *Plane) observe(s model.Observation) {
	if s.ControlPlane.Version != p.ControlPlane.Version {
		p.Object.Generation++
	}
	if p.WorkloadObserved() {
		p.lastContact = p.Now
	}
	p.Observation = s
	p.Object.Annotations = nil
	if s.ControlPlane.Slot == model.SlotTaken {
		p.Object.Annotations = map[string]string{controlplanev1.RolloutPlaceAnnotation: "true"}
	}
	p.Report()
	p.Object.Status.RolloutsUnlimited = true
}
