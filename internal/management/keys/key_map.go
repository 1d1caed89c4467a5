package keys

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

// Finding is a key that does not have the intended effect.
type Finding struct {
	// Path is the key in its object, as in metadata.labels[KEY].
	Path *field.Path
	// Key is the name of the label or annotation.
	Key string
	// Message says what is wrong, and what to do.
	Message string
}

// String returns the Path and the Message.
func (f Finding) String() string { return f.Path.String() + ": " + f.Message }

// keyMap is a map of labels or annotations in an object.
type keyMap struct {
	path    *field.Path
	values  map[string]string
	isLabel bool
	// reaches are the kinds of the objects that have or get the keys.
	reaches []Kind
	// isCopied is true if the keys are copied to other objects. Drover writes no record into such a map.
	isCopied bool
}

// fields are the fields that replace an annotation.
var fields = map[string]string{
	controlplanev1.HoldRolloutAnnotation:  "set spec.rollout.hold of the RKE2ControlPlane",
	controlplanev1.RolloutOrderAnnotation: "set spec.rollout.order of the RKE2ControlPlane",
	controlplanev1.RestartedAtAnnotation:  "set spec.rollout.after of the RKE2ControlPlane",
	controlplanev1.InPlaceAnnotation:      "for servers, set spec.rollout.inPlace.mode",
}

// inMetadata returns the findings about the labels and annotations of an object itself.
func inMetadata(labels, annotations map[string]string, kinds ...Kind) []Finding {
	path := field.NewPath("metadata")
	return slices.Concat(
		keyMap{path: path.Child("annotations"), values: annotations, reaches: kinds}.findings(),
		keyMap{path: path.Child("labels"), values: labels, isLabel: true, reaches: kinds}.findings(),
	)
}

// inTemplate returns the findings about metadata that is copied to objects of some kinds.
func inTemplate(path *field.Path, meta clusterv1.ObjectMeta, kinds ...Kind) []Finding {
	return slices.Concat(
		keyMap{path: path.Child("annotations"), values: meta.Annotations, reaches: kinds, isCopied: true}.findings(),
		keyMap{path: path.Child("labels"), values: meta.Labels, isLabel: true, reaches: kinds, isCopied: true}.findings(),
	)
}

func (p keyMap) findings() []Finding {
	var out []Finding
	for _, name := range slices.Sorted(maps.Keys(p.values)) {
		if message := p.problem(name); message != "" {
			out = append(out, Finding{Path: p.path.Key(name), Key: name, Message: message})
		}
	}
	return out
}

// problem returns what is wrong with a key, empty for nothing.
func (p keyMap) problem(name string) string {
	k, isKnown := find(name)
	switch {
	case !isKnown:
		return p.unknown(name)
	case k.isRecord && !p.holdsRecord(k):
		return k.onlyByDrover()
	case !k.appliesTo(p.reaches):
		return k.misplaced()
	case k.isLabel && !p.isLabel:
		return "has no effect as an annotation: set a label instead"
	case !k.isLabel && p.isLabel:
		return "has no effect as a label: set an annotation instead"
	default:
		return valueProblem(name, p.values[name])
	}
}

func (k key) onlyByDrover() string {
	return fmt.Sprintf("only Drover sets this %s, on %s: remove the key", k.sort(), k.home())
}

func (k key) misplaced() string {
	advice := cmp.Or(fields[k.name], "set the "+k.sort()+" there")
	return "has an effect only on " + k.home() + ": " + advice
}

func (p keyMap) unknown(name string) string {
	const text = "is no key of Drover, and has no effect: "
	k, isNear := meant(name)
	prefix, _ := split(name)
	switch {
	case isNear && k.appliesTo(p.reaches):
		return text + "you probably mean the " + k.sort() + " " + k.name
	case isNear:
		return text + "you probably mean the " + k.sort() + " " + k.name + " of " + k.home()
	case slices.Contains(prefixes, prefix):
		return text + model.Manual + "reference/annotations.md lists all keys"
	default:
		return ""
	}
}

// holdsRecord reports whether Drover itself writes a record into this map.
func (p keyMap) holdsRecord(k key) bool {
	return !p.isCopied && k.isLabel == p.isLabel && k.appliesTo(p.reaches)
}
