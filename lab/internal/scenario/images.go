package scenario

import (
	"fmt"
	"io"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// withPrograms returns the scenarios that have their programs. Of all scenarios, the others are left out with a note.
func withPrograms(brought *harness.UserRelease, scenarios []harness.Scenario, all bool, notes io.Writer) ([]harness.Scenario, error) {
	var out []harness.Scenario
	for _, s := range scenarios {
		switch err := s.Missing(brought); {
		case err == nil:
			s.Setup.Images, s.Setup.Infrastructure = brought.Images, brought.Infrastructure
			out = append(out, s)
		case all:
			_, _ = fmt.Fprintln(notes, "left out:", err)
		default:
			return nil, err
		}
	}
	return out, nil
}
