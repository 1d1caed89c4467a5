package reference

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// keyLine matches the last line in the comment of an annotation, a label or a finalizer, as in "Set by you on: Machine.".
var keyLine = regexp.MustCompile(`(?m)^Set by (.+) on: (.+)\.$`)

type key struct {
	entry
	By, On string
}

// keysPage returns the keys by section. The template has the keys of other projects for which Drover has no constant.
func keysPage(s *source) (any, error) { return keysBySection(s) }

func keysBySection(s *source) (map[string][]key, error) {
	sections := map[string][]key{}
	for _, f := range s.files {
		for _, d := range f.constants {
			if match := keyLine.FindStringSubmatch(d.doc); match != nil {
				e, err := s.describe(d)
				if err != nil {
					return nil, err
				}
				section := sectionOf(d.name, match[1])
				sections[section] = append(sections[section], key{entry: e, By: match[1], On: match[2]})
			}
		}
	}
	for _, keys := range sections {
		slices.SortStableFunc(keys, func(a, b key) int { return cmp.Compare(strings.ToLower(a.On), strings.ToLower(b.On)) })
	}
	return sections, nil
}

func sectionOf(constant, setBy string) string {
	switch {
	case strings.HasSuffix(constant, "Finalizer"):
		return "Finalizers"
	case strings.Contains(constant, "Hook"):
		return "Hooks"
	case setBy != "you" && setBy != "Drover":
		return "OnlyRead"
	case strings.HasSuffix(constant, "Label") && setBy == "you":
		return "YourLabels"
	case strings.HasSuffix(constant, "Label"):
		return "Labels"
	case setBy == "you":
		return "YourAnnotations"
	default:
		return "Annotations"
	}
}

// tableRow is a key for package keys.
type tableRow struct {
	key
	IsLabel bool
}

// Kinds returns the kinds as a list of Go strings.
func (r tableRow) Kinds() string { return `"` + strings.ReplaceAll(r.On, ", ", `", "`) + `"` }

// keysTable returns the keys that admission knows. A record with a shorter prefix is left out, because Cluster API or
// CAPRKE2 also writes it.
func keysTable(s *source) (any, error) {
	sections, err := keysBySection(s)
	var rows []tableRow
	for _, section := range []string{"YourAnnotations", "YourLabels", "Annotations", "Labels"} {
		for _, k := range sections[section] {
			if k.By == "you" || strings.HasPrefix(k.Value, "rke2.") {
				rows = append(rows, tableRow{key: k, IsLabel: strings.HasSuffix(section, "Labels")})
			}
		}
	}
	slices.SortFunc(rows, func(a, b tableRow) int { return cmp.Compare(a.Value, b.Value) })
	return rows, err
}
