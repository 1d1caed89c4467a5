package snapshot

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

// sharedFolderEvent reports that the S3 folder has snapshots of another cluster. See docs/operate/bucket.md.
//
// Warning event on: RKE2ControlPlane.
const sharedFolderEvent = "SharedFolder"

// sharedNote names no file, because each new file would cause a write of the status.
var sharedNote = "The folder also contains snapshots of another cluster, or of an earlier Cluster with this name (" + model.Manual + "operate/bucket.md)"

// reportShared tells the operator that the folder has a file of another cluster. The event
// is created once after each start of the manager, and the note stays in the condition.
func (r *Reconciler) reportShared(cp *controlplanev1.RKE2ControlPlane, file string, found recency) recency {
	if file == "" {
		r.shared.Remove(cp.UID)
		return found
	}
	if _, reported := r.shared.Get(cp.UID); !reported {
		r.shared.Add(cp.UID, true)
		r.recorder.Eventf(cp, nil, corev1.EventTypeWarning, sharedFolderEvent, "List", "%s. One of these files is %.200q", sharedNote, file)
	}
	found.condition.Message = strings.TrimPrefix(found.condition.Message+". "+sharedNote, ". ")
	return found
}
