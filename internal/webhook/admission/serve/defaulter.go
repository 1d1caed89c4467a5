// Package serve turns functions on objects into admission webhooks.
package serve

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	jsonpatch "github.com/evanphx/json-patch/v5"
	admissionv1 "k8s.io/api/admission/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/cluster-api/util/topology"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/drover-project/drover/internal/input/unset"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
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
	keep      func(stored, object T) finding.List
	same      func(stored, object T) bool
	unowned   []string
	converted bool
}

// Handle returns a patch that removes unset fields and adds the defaults.
func (d *defaulter[T]) Handle(_ context.Context, req admission.Request) admission.Response {
	raw, object, stored, err := d.read(req)
	if err == nil {
		err = newWrongDays(raw, req.OldObject.Raw)
	}
	if refusal, ok := errors.AsType[unset.Refusal](err); ok {
		status := apierrors.NewInvalid(schema.GroupKind{Group: req.Kind.Group, Kind: req.Kind.Kind}, req.Name, field.ErrorList(refusal)).Status()
		return admission.Response{AdmissionResponse: admissionv1.AdmissionResponse{Result: &status}}
	}
	if err != nil {
		return admission.Errored(http.StatusBadRequest, err)
	}
	var found finding.List
	defaulted, err := addDefaults(raw, object, func() {
		if d.keep != nil {
			found = d.keep(stored, object)
		}
		if d.set != nil && object.GetDeletionTimestamp().IsZero() {
			d.set(object)
		}
	})
	kept := defaulted
	if err == nil && d.converted {
		kept, err = json.Marshal(object)
	}
	if err == nil {
		defaulted, err = disown(defaulted, req.Object.Raw, kept, d.unowned)
	}
	if err != nil {
		return admission.Errored(http.StatusInternalServerError, fmt.Errorf("failed to set defaults: %w", err))
	}
	response := admission.Allowed("")
	if !bytes.Equal(defaulted, req.Object.Raw) {
		response = admission.PatchResponseFromRaw(req.Object.Raw, defaulted)
	}
	wasConverted := req.RequestKind != nil && *req.RequestKind != req.Kind
	if response.Allowed && len(response.Patches) == 0 && wasConverted {
		// The conversion has removed empty lists and maps, which would count as a change. Only after a patch does the
		// API server continue with the converted object, and not with the object of the request.
		response.PatchType = ptr.To(admissionv1.PatchTypeJSONPatch)
		response.Patch = []byte(patchWithoutEffect)
	}
	if !topology.IsDryRunRequest(req, object) {
		response.Warnings = append(unset.Doubts(generic(req.Object.Raw)), found.Warnings...)
	}
	return response
}

// generic returns the content of an object, nil for none.
func generic(raw []byte) map[string]any {
	var object map[string]any
	_ = json.Unmarshal(raw, &object) // the decoder reports what is no JSON
	return object
}

// newWrongDays leaves a stored object with a wrong day to the schema, which accepts what has not changed.
func newWrongDays(raw, stored []byte) error {
	if refusal := unset.WrongDays(generic(raw)); len(refusal) > 0 && len(unset.WrongDays(generic(stored))) == 0 {
		return refusal
	}
	return nil
}

// read returns the object of a request without unset fields, and the stored object, which is empty for a new object.
func (d *defaulter[T]) read(req admission.Request) (raw []byte, object, stored T, err error) {
	raw, object, err = d.decode(req.Object.Raw)
	needsStored := d.keep != nil || d.same != nil
	if err != nil || len(req.OldObject.Raw) == 0 || !needsStored {
		return raw, object, d.empty(), err
	}
	storedRaw, stored, err := d.decode(req.OldObject.Raw)
	if err != nil {
		return raw, object, stored, err
	}
	isDryRunOfSameSpec := d.same != nil && topology.IsDryRunRequest(req, object) && d.same(stored, object)
	if !isDryRunOfSameSpec {
		return raw, object, stored, nil
	}
	var requested, old map[string]json.RawMessage
	if err := errors.Join(json.Unmarshal(raw, &requested), json.Unmarshal(storedRaw, &old)); err != nil {
		return nil, object, stored, err
	}
	requested["spec"] = old["spec"]
	if old["spec"] == nil {
		delete(requested, "spec")
	}
	if raw, err = json.Marshal(requested); err == nil {
		raw, object, err = d.decode(raw)
	}
	return raw, object, stored, err
}

// decode returns an object without its unset fields, as JSON and as a value.
func (d *defaulter[T]) decode(raw []byte) ([]byte, T, error) {
	object := d.empty()
	raw, err := unset.Drop(raw, object)
	if err == nil {
		err = d.decoder.DecodeRaw(runtime.RawExtension{Raw: raw}, object)
	}
	return raw, object, err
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
