package record

import (
	"encoding/json"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// mostEndings is the maximum number of operations that a control plane lists.
const mostEndings = 50

// ending is an entry of controlplanev1.EndedOperationsAnnotation.
type ending struct {
	Kind   string `json:"kind"`
	Name   string `json:"name"`
	Source string `json:"source,omitzero"`
	Phase  Phase  `json:"phase"`
}

// endings returns the operations that have ended, the oldest first. An invalid list is
// empty, and the records remain as proof.
func endings(cp *controlplanev1.RKE2ControlPlane) []ending {
	var out []ending
	if json.Unmarshal([]byte(cp.Annotations[controlplanev1.EndedOperationsAnnotation]), &out) != nil {
		return nil
	}
	return out
}

func (k Kind) endingOf(cp *controlplanev1.RKE2ControlPlane, name string) (ending, bool) {
	all := endings(cp)
	i := slices.IndexFunc(all, func(e ending) bool { return e.Kind == k.String() && e.Name == name && e.Phase.Ended() })
	if i < 0 {
		return ending{}, false
	}
	return all[i], true
}

// ListEnd adds the end of an operation to the control plane in memory, and reports whether
// the control plane has changed. The first end of a name stays.
func (k Kind) ListEnd(cp *controlplanev1.RKE2ControlPlane, name, source string, phase Phase) bool {
	if _, listed := k.endingOf(cp, name); listed {
		return false
	}
	all := append(endings(cp), ending{Kind: k.String(), Name: name, Source: source, Phase: phase})
	text, err := json.Marshal(all[max(0, len(all)-mostEndings):])
	if err != nil {
		return false
	}
	metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.EndedOperationsAnnotation, string(text))
	return true
}

// CanList reports whether the control plane lists another end without dropping one.
func CanList(cp *controlplanev1.RKE2ControlPlane) bool { return len(endings(cp)) < mostEndings }
