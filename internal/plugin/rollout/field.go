package rollout

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/fieldowner"
	"github.com/drover-project/drover/internal/version"
)

// field is a field with a version.
type field struct {
	object client.Object
	// title is the kind and the name of the object.
	title string
	path  []string
	value string
}

// serverField returns the field that sets the version of the servers.
func (c *cluster) serverField() field {
	if topology := c.object.Spec.Topology; topology.IsDefined() {
		return field{object: c.object, title: "Cluster " + c.object.Name, path: []string{"spec", "topology", "version"}, value: topology.Version}
	}
	return c.planeField()
}

func (c *cluster) planeField() field {
	return field{object: c.plane, title: "RKE2ControlPlane " + c.plane.Name, path: []string{"spec", "version"}, value: c.plane.Spec.Version}
}

// pendingField returns the first field that needs the target, and false for none. An interrupted way back of a topology
// leaves the later version in the control plane.
func (c *cluster) pendingField(target version.Version) (field, bool) {
	if f := c.serverField(); f.value != target.String() {
		return f, true
	}
	return c.planeField(), c.plane.Status.Version == target.String() && isLater(c.plane.Spec.Version, target)
}

func (f field) String() string { return strings.Join(f.path, ".") + " of " + f.title }

// instruction returns what to change in the place of the field, empty if no tool would set the field back.
func (f field) instruction(target version.Version) string {
	owner := fieldowner.Of(f.object, f.path...)
	if owner == "" {
		return ""
	}
	return fmt.Sprintf("set %s to %s in %s", f, target, owner)
}

// set writes the version, unless the object or the field has changed since it was read. A change of the status is no conflict.
func (f field) set(ctx context.Context, c client.Client, target version.Version, options ...client.PatchOption) error {
	type operation struct {
		Op    string `json:"op"`
		Path  string `json:"path"`
		Value string `json:"value"`
	}
	path := "/" + strings.Join(f.path, "/")
	patch, err := json.Marshal([]operation{{"test", "/metadata/uid", string(f.object.GetUID())}, {"test", path, f.value}, {"replace", path, target.String()}})
	if err == nil {
		object, _ := f.object.DeepCopyObject().(client.Object)
		// After an interrupt, the user must know whether the version is set.
		err = c.Patch(context.WithoutCancel(ctx), object, client.RawPatch(types.JSONPatchType, patch), options...)
	}
	if err != nil {
		return fmt.Errorf("failed to set %s: %w%s", f, err, hint(err))
	}
	return nil
}

// hint returns the end of the error of a write. An internal error is usually a webhook that does not respond.
func hint(err error) string {
	if apierrors.IsInternalError(err) {
		return "; run kubectl drover doctor"
	}
	return ""
}
