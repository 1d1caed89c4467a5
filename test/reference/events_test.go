package reference

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
)

// eventLine matches the last line in the comment of an event's reason, as in "Warning event on: MachineSet.".
var eventLine = regexp.MustCompile(`(?m)^(Normal|Warning|Normal or Warning) event on: (.+)\.$`)

type event struct {
	entry
	Type, On string
}

func byReason(a, b event) int { return cmp.Compare(a.Value, b.Value) }

func (s *source) events() ([]event, error) {
	var out []event
	for _, f := range s.files {
		for _, d := range f.constants {
			if match := eventLine.FindStringSubmatch(d.doc); match != nil {
				e, err := s.describe(d)
				if err != nil {
					return nil, err
				}
				out = append(out, event{entry: e, Type: match[1], On: match[2]})
			}
		}
	}
	slices.SortFunc(out, byReason)
	return out, nil
}

// actions returns the first sentence about each action, whose kind is the reason of its event.
func (s *source) actions() ([]event, error) {
	var out []event
	for _, action := range model.Actions() {
		// A kind keeps its released name, so it may differ from the name of the type.
		text, err := s.firstParagraph(s.packages[module+"internal/model"][reflect.TypeOf(action).Name()])
		if err != nil {
			return nil, err
		}
		first, _, _ := strings.Cut(text+" ", ". ")
		out = append(out, event{entry: entry{model.KindOf(action), withoutSubject(first) + "."}})
	}
	slices.SortFunc(out, byReason)
	return out, nil
}
