package scenario

import (
	"fmt"
	"io"

	"github.com/drover-project/drover/lab/internal/host"
)

// Missing returns what the user must add to the images before the scenario can run, nil for nothing.
func (s Scenario) Missing(images host.Images) error {
	if s.Image == "" || images.Has(s.Image) {
		return nil
	}
	return fmt.Errorf("scenario %s needs a program that the laboratory does not build; add --image %s=PROGRAM", s.Name, s.Image)
}

// withPrograms returns the scenarios that have their programs. Of all scenarios, the others are left out with a note.
func withPrograms(images host.Images, scenarios []Scenario, all bool, notes io.Writer) ([]Scenario, error) {
	var out []Scenario
	for _, s := range scenarios {
		switch err := s.Missing(images); {
		case err == nil:
			s.setup.Images = images
			out = append(out, s)
		case all:
			_, _ = fmt.Fprintln(notes, "left out:", err)
		default:
			return nil, err
		}
	}
	return out, nil
}
