package scenario

import (
	"fmt"
	"io"

	"github.com/drover-project/drover/lab/internal/host"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// withPrograms returns the scenarios that have their programs. Of all scenarios, the others are left out with a note.
func withPrograms(images host.Images, scenarios []harness.Scenario, all bool, notes io.Writer) ([]harness.Scenario, error) {
	var out []harness.Scenario
	for _, s := range scenarios {
		switch err := s.Missing(images); {
		case err == nil:
			s.Setup.Images = images
			out = append(out, s)
		case all:
			_, _ = fmt.Fprintln(notes, "left out:", err)
		default:
			return nil, err
		}
	}
	return out, nil
}
