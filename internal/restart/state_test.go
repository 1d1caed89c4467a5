package restart

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestTimeOfAChangeIsTheLastWrite(t *testing.T) {
	day := func(d int) *metav1.Time { return &metav1.Time{Time: time.Date(2026, 1, d, 0, 0, 0, 0, time.UTC)} }
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{
		CreationTimestamp: *day(1),
		ManagedFields:     []metav1.ManagedFieldsEntry{{Time: day(9)}, {}, {Time: day(2)}},
	}}
	if got := writtenAt(secret); !got.Equal(day(9).Time) {
		t.Errorf("got %v, want %v", got, day(9))
	}
}
