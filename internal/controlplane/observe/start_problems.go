package observe

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/cluster-api/util/conditions"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/input/shorten"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render"
)

// mostStartProblems limits the causes in a wait, each of which has at most maxHostText bytes.
const mostStartProblems = 2

// findStartProblems adds what Drover already knows against the servers that have no Node.
func (o *Observer) findStartProblems(ctx context.Context, s *scope.Scope, observed *model.Observation) {
	specHasWorked := slices.ContainsFunc(observed.Machines, func(m model.Machine) bool { return m.UpToDate() && m.NodeName != "" })
	for i := range observed.Machines {
		m := &observed.Machines[i]
		if m.NodeName != "" || m.Deleting {
			continue
		}
		problems := problemsOfConfig(s.Configs[m.Name], m)
		hasHost := m.InfrastructureReady || (m.Host != nil && m.Host.Address != "")
		if hasHost && m.UpToDate() && !specHasWorked {
			renderer := bootstrapdata.Renderer{Reader: o.Client, Settings: o.BootstrapData}
			for _, f := range render.PossibleStartFailures(renderer.FirstServerSettings(ctx, s)) {
				problems = append(problems, f.String())
			}
		}
		for _, problem := range problems[:min(len(problems), mostStartProblems)] {
			m.StartProblems = append(m.StartProblems, shorten.To(maxHostText, model.Stable(problem)))
		}
	}
}

// problemsOfConfig returns what the bootstrap provider reports, and the infrastructure machine does not.
func problemsOfConfig(config *bootstrapv1.RKE2Config, m *model.Machine) []string {
	if config == nil || m.BootstrapFailed() {
		return nil
	}
	for _, kind := range []string{bootstrapv1.DataSecretAvailableCondition, bootstrapv1.BootstrapSucceededCondition} {
		if c := conditions.Get(config, kind); c != nil && c.Status == metav1.ConditionFalse {
			return []string{"RKE2Config " + config.Name + " reports: " + c.Message}
		}
	}
	return nil
}
