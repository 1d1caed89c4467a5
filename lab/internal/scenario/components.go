package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/lab/internal/scenario/cases/adoption"
	"github.com/drover-project/drover/lab/internal/scenario/cases/rollout"
	"github.com/drover-project/drover/lab/internal/scenario/cases/scripted"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// onComponents are the scenarios that run with any provider's release. The others need Drover's features or processes.
var onComponents = []string{
	adoption.Takeover.Name, rollout.FoundingBug.Name, rollout.Scale313.Name, rollout.SingleServerReplace.Name,
	scripted.SurgeZero.Name, scripted.AllDeleted.Name, scripted.HostKilledDraining.Name,
}

// onlyImagesOfScenarios reports whether each of the user's images is one that a scenario asks for.
func onlyImagesOfScenarios(u *harness.UserRelease) bool {
	for image := range u.Images {
		if !slices.ContainsFunc(listed(), func(s harness.Scenario) bool { return slices.Contains(s.Images(), image) }) {
			return false
		}
	}
	return true
}

// useComponents returns the scenarios as they run with the release. Of all scenarios, those remain that can.
func useComponents(u *harness.UserRelease, scenarios []harness.Scenario, all bool) ([]harness.Scenario, error) {
	if u.Dir == "" && onlyImagesOfScenarios(u) {
		return scenarios, nil
	}
	if err := u.Read(); err != nil {
		return nil, err
	}
	var out []harness.Scenario
	for _, s := range scenarios {
		s.Setup.Images = u.Images
		switch {
		case u.Components == nil && (s.Setup.Nodes > 0 || s.Image != ""):
			out = append(out, s)
		case u.Components != nil && slices.Contains(onComponents, s.Name):
			s.Setup.Nodes, s.Setup.ProviderLater, s.Components = u.Nodes(), false, u.Components
			out = append(out, s)
		case all:
		case u.Components == nil:
			return nil, fmt.Errorf("scenario %s runs no image; add --components with the manifests that name the images", s.Name)
		default:
			return nil, fmt.Errorf("scenario %s does not run with --components, only %s", s.Name, strings.Join(onComponents, ", "))
		}
	}
	return out, nil
}
