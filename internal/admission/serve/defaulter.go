// Package serve turns functions on objects into admission webhooks.
package serve

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	jsonpatch "github.com/evanphx/json-patch/v5"
	admissionv1 "k8s.io/api/admission/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/drover-project/drover/internal/input/unset"
)

// defaulter sets defaults with a minimal patch. The defaulter of
// controller-runtime returns the complete object in its own notation, which
// changes the user's values: 20m becomes 20m0s, and missing fields become empty
// fields.
type defaulter[T client.Object] struct {
	decoder admission.Decoder
	empty   func() T
	// The other fields are those of Kind.
	set       func(T)
	keep      func(stored, object T)
	unowned   []string
	converted bool
}

// Handle returns a patch that removes unset fields and adds the defaults.
func (d *defaulter[T]) Handle(_ context.Context, req admission.Request) admission.Response {
	object, stored := d.empty(), d.empty()
	raw, err := unset.Drop(req.Object.Raw, object)
	if err == nil {
		err = d.decoder.DecodeRaw(runtime.RawExtension{Raw: raw}, object)
	}
	if err == nil && d.keep != nil && len(req.OldObject.Raw) > 0 {
		err = d.decoder.DecodeRaw(req.OldObject, stored)
	}
	kept := raw
	if err == nil && d.converted {
		kept, err = json.Marshal(object)
	}
	if err == nil {
		raw, err = disown(raw, req.Object.Raw, kept, d.unowned)
	}
	if err != nil {
		return admission.Errored(http.StatusBadRequest, err)
	}
	defaulted, err := addDefaults(raw, object, func() {
		if d.keep != nil {
			d.keep(stored, object)
		}
		if d.set != nil && object.GetDeletionTimestamp().IsZero() {
			d.set(object)
		}
	})
	if err != nil {
		return admission.Errored(http.StatusInternalServerError, fmt.Errorf("failed to set defaults: %w", err))
	}
	response := admission.Allowed("")
	if !bytes.Equal(defaulted, req.Object.Raw) {
		response = admission.PatchResponseFromRaw(req.Object.Raw, defaulted)
	}
	if response.Allowed && len(response.Patches) == 0 && req.RequestKind != nil && *req.RequestKind != req.Kind {
		// The conversion has removed empty lists and maps, which would count as a change. Only after a patch does the
		// API server continue with the converted object, and not with the object of the request.
		response.PatchType, response.Patch = ptr.To(admissionv1.PatchTypeJSONPatch), []byte(patchWithoutEffect)
	}
	return response
}

const patchWithoutEffect = `[{"op":"copy","from":"/kind","path":"/kind"}]`

// addDefaults returns raw with the changes that set makes to object, which was
// decoded from raw.
func addDefaults(raw []byte, object any, set func()) ([]byte, error) {
	before, err := json.Marshal(object)
	if err != nil {
		return nil, err
	}
	set()
	after, err := json.Marshal(object)
	if err != nil || bytes.Equal(before, after) {
		return raw, err
	}
	added, err := jsonpatch.CreateMergePatch(before, after)
	if err != nil {
		return nil, err
	}
	return jsonpatch.MergePatch(raw, added)
}
