package record

import controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"

// Running returns the name of the operation that has started and has not ended according to the control plane alone,
// empty for none. The result is for readers that may not read the record.
func (k Kind) Running(cp *controlplanev1.RKE2ControlPlane) string {
	name := cp.Annotations[kinds[k].annotation]
	if _, ended := k.endingOf(cp, name); ended {
		return ""
	}
	// A full list of ended operations may have dropped this one. Only a wait in the status then shows that it runs.
	if !CanList(cp) && len(cp.Status.Waits) == 0 {
		return ""
	}
	return name
}
