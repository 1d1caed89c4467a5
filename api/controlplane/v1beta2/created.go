package v1beta2

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// CreatedAt returns when an object was first created: the time in CreatedAtAnnotation, or else the creation timestamp.
func CreatedAt(object metav1.Object) time.Time {
	if at, err := time.Parse(time.RFC3339, object.GetAnnotations()[CreatedAtAnnotation]); err == nil {
		return at
	}
	return object.GetCreationTimestamp().Time
}
