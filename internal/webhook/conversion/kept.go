package conversion

import (
	"fmt"

	apiequality "k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	conversionutil "sigs.k8s.io/cluster-api/util/conversion"
)

// takeKept removes the annotation from a converted object and returns the stored part of an object in the target
// version. The result is empty if the annotation is missing or invalid. An error would break every list that contains
// the object.
func takeKept[target any](converted metav1.Object) target {
	kept := new(target)
	if _, err := conversionutil.UnmarshalData(converted, kept); err != nil {
		annotations := converted.GetAnnotations()
		delete(annotations, conversionutil.DataAnnotation)
		converted.SetAnnotations(annotations)
		// The object may be incomplete after an error.
		return *new(target)
	}
	return *kept
}

// keep stores a part of an object of the source version in the annotation of the converted object.
func keep(part, converted metav1.Object) error {
	if err := conversionutil.MarshalData(part, converted); err != nil {
		return fmt.Errorf("failed to store the conversion data of %T: %w", converted, err)
	}
	return nil
}

// same compares values like the API server: unset and empty lists and maps are equal.
func same(a, b any) bool {
	return apiequality.Semantic.DeepEqual(a, b)
}
