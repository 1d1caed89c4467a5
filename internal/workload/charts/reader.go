package charts

import (
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
)

// Reader reads the charts of one workload cluster.
type Reader struct {
	Client client.Reader
	// Ignored are the names of charts that do not count.
	Ignored []string
	// AirGapped is true if workers, and the Nodes in ToReplace, may get the images of a release only with their own
	// upgrade.
	AirGapped bool
	// ToReplace are the Nodes of the servers that get the release by a replacement.
	ToReplace []string
	// TooOld are the Nodes of the servers with an older Kubernetes than the release. Each chart demands the version of
	// its release (charts/build-chart.sh of RKE2), so Helm fails when it asks one of these API servers.
	TooOld []string
}

// For returns the Reader of a control plane whose servers are observed.
func For(workloadClient client.Reader, cp *controlplanev1.RKE2ControlPlane, observed *model.Observation) Reader {
	r := Reader{
		Client:    workloadClient,
		Ignored:   desired.ListedIn(cp, controlplanev1.IgnoredChartsAnnotation),
		AirGapped: cp.Spec.AgentConfig.AirGapped,
	}
	for _, m := range observed.Machines {
		if !m.HasPrepared() && !m.UpToDate() {
			r.ToReplace = append(r.ToReplace, m.NodeName)
		}
		if hasOlderKubernetes(m, observed.ControlPlane.Version) {
			r.TooOld = append(r.TooOld, m.NodeName)
		}
	}
	return r
}

func hasOlderKubernetes(m model.Machine, than string) bool {
	running, runningErr := version.Parse(m.RunningVersion())
	other, otherErr := version.Parse(than)
	return runningErr == nil && otherErr == nil && version.IsDowngrade(other, running)
}
