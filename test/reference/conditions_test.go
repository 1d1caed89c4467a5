package reference

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/drover-project/drover/test/support/pages"
)

// kinds maps the files of api to the kind whose conditions they declare.
var kinds = map[string]string{
	"api/controlplane/v1beta2/conditions.go":         "RKE2ControlPlane",
	"api/controlplane/v1beta2/machine_conditions.go": "Machine",
	"api/bootstrap/v1beta2/names.go":                 "RKE2Config",
	"api/controlplane/v1beta2/snapshot_types.go":     "RKE2Snapshot",
	"api/controlplane/v1beta2/restore_types.go":      "RKE2Restore",
	"api/controlplane/v1beta2/rotation_types.go":     "RKE2Rotation",
}

// reasonItem matches an item in the comment of a condition, as in "- False, [NotHealthyReason]". A text after a colon
// replaces the comment of the reason.
var reasonItem = regexp.MustCompile(`^(True|False|Unknown), \[([\w./-]+)\](?:: (.+))?$`)

type condition struct {
	Type, Meaning string
	Reasons       []reason
}

type reason struct {
	entry
	Status string
}

type reports struct {
	// Conditions are by kind.
	Conditions      map[string][]condition
	Events, Actions []event
}

func conditionsPage(s *source) (any, error) {
	page := reports{Conditions: map[string][]condition{}}
	for _, f := range s.files {
		for _, d := range f.constants {
			if kinds[f.name] == "" || !strings.HasSuffix(d.name, "Condition") {
				continue
			}
			c, err := s.condition(d)
			if err != nil {
				return nil, err
			}
			page.Conditions[kinds[f.name]] = append(page.Conditions[kinds[f.name]], c)
		}
	}
	var err error
	if page.Events, err = s.events(); err != nil {
		return nil, err
	}
	page.Actions, err = s.actions()
	return page, err
}

func (s *source) condition(d declaration) (c condition, err error) {
	if c.Type, err = s.valueOf(d); err != nil {
		return c, err
	}
	text, err := s.firstParagraph(d)
	if err != nil {
		return c, err
	}
	c.Meaning = "The condition" + strings.TrimPrefix(text, d.name)
	for _, item := range strings.Split(d.doc, "\n  - ")[1:] {
		r, err := s.reason(d.file, strings.Join(strings.Fields(item), " "))
		if err != nil {
			return c, err
		}
		c.Reasons = append(c.Reasons, r)
	}
	if len(c.Reasons) == 0 && !docLink.MatchString(d.doc) {
		return c, fmt.Errorf("%s: the comment of %s must list the reasons, or link to a condition with the same reasons", d.file.name, d.name)
	}
	return c, nil
}

func (s *source) reason(in *file, item string) (r reason, err error) {
	match := reasonItem.FindStringSubmatch(item)
	if match == nil {
		return r, fmt.Errorf("%s: %q does not match %s", in.name, item, reasonItem)
	}
	d, err := s.find(in, match[2])
	if err != nil {
		return r, err
	}
	r.Status, r.Meaning = match[1], pages.Markdown(match[3])
	if r.Meaning == "" {
		r.entry, err = s.describe(d)
	} else {
		r.Value, err = s.valueOf(d)
	}
	return r, err
}
