package conversion

import (
	"bytes"
	"encoding/json/v2"
	"io"
	"net/http"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"

	"github.com/drover-project/drover/internal/input/unset"
)

// withoutUnset removes unset fields from the objects of a request. The API server converts an object before the
// defaulter sees the object, and an empty duration or time can't be decoded.
func withoutUnset(scheme *runtime.Scheme, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err == nil {
			body, err = dropUnset(scheme, body)
		}
		if err != nil {
			http.Error(w, "failed to read the ConversionReview: "+err.Error(), http.StatusBadRequest)
			return
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		next.ServeHTTP(w, r)
	})
}

// dropUnset uses Go's newer JSON, because the API server converts all stored objects every few minutes. The API
// server has encoded the objects again, so they have no duplicate names and no invalid UTF-8, which this JSON refuses.
func dropUnset(scheme *runtime.Scheme, body []byte) ([]byte, error) {
	var review apiextensionsv1.ConversionReview
	if err := json.Unmarshal(body, &review); err != nil || review.Request == nil {
		return body, err
	}
	isChanged := false
	for i := range review.Request.Objects {
		object := &review.Request.Objects[i]
		var meta metav1.TypeMeta
		if err := json.Unmarshal(object.Raw, &meta); err != nil {
			return nil, err
		}
		kind, err := scheme.New(meta.GroupVersionKind())
		if err != nil {
			return nil, err
		}
		cleaned, err := unset.Drop(object.Raw, kind)
		if err != nil {
			return nil, err
		}
		isChanged = isChanged || !bytes.Equal(cleaned, object.Raw)
		object.Raw = cleaned
	}
	if !isChanged {
		return body, nil
	}
	return utiljson.Marshal(review)
}
