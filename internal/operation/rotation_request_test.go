package operation_test

import (
	"context"
	"fmt"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/workload/clustertest"
)

func TestStateOfARotation(t *testing.T) {
	record := func(phase, uid string) string {
		return fmt.Sprintf(`{"cluster":"c","phase":%q,"source":"Token","request":%q,"rotation":{"id":"x","calls":["ReplaceToken"],"step":"Prepare"}}`, phase, uid)
	}
	const named, restored = controlplanev1.RotationAnnotation, controlplanev1.RestoreAnnotation
	for name, c := range map[string]struct {
		record, annotation          string
		showsStart, forbidden, lost bool
		want                        operation.Phase
	}{
		"prepared":                            {record: record("Verified", "this"), want: operation.Verified},
		"prepared and moved":                  {record: record("Verified", "former"), want: operation.Requested},
		"prepared before a restore":           {record: record("Verified", "this"), annotation: restored, want: operation.Requested},
		"a restore has the same name":         {annotation: restored, want: operation.Requested},
		"moved, and the annotation is lost":   {record: record("Started", "former"), want: operation.Started},
		"only the annotation remembers":       {annotation: named, lost: true},
		"only the status remembers":           {showsStart: true, lost: true},
		"the record has no progress":          {record: `{"cluster":"c","phase":"Started"}`, annotation: named, lost: true},
		"another Secret has the name":         {record: "password", want: operation.Refused},
		"the user may not read the record":    {annotation: named, forbidden: true, want: operation.Requested},
		"the status stands in for the record": {annotation: named, forbidden: true, showsStart: true, want: operation.Started},
	} {
		t.Run(name, func(t *testing.T) {
			g, w := NewWithT(t), clustertest.New(t, 0)
			object := &controlplanev1.RKE2Rotation{
				ObjectMeta: metav1.ObjectMeta{Name: "r", UID: "this"}, Spec: controlplanev1.RKE2RotationSpec{ClusterName: "c", What: controlplanev1.RotateToken},
			}
			s, reader := w.Scope().Subject(), client.Reader(w.Management)
			s.ControlPlane.Annotations = map[string]string{c.annotation: "r"}
			if c.record != "" {
				w.AddSecret("r-rotation", map[string][]byte{"record": []byte(c.record)})
			}
			if c.showsStart {
				object.Status.Conditions = []metav1.Condition{{Type: controlplanev1.RotationCompletedCondition, Reason: controlplanev1.RotationInProgressReason}}
			}
			if c.forbidden {
				reader = interceptor.NewClient(w.Management, interceptor.Funcs{Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
					return apierrors.NewForbidden(corev1.Resource("secrets"), "r-rotation", nil)
				}})
			}
			o, err := s.State(t.Context(), reader, "r", operation.RequestOf(object))
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(o.Phase()).To(Equal(c.want))
			g.Expect(o.Lost).To(Equal(c.lost))
			g.Expect(o.Rotating() != nil).To(Equal(c.want == operation.Verified || c.want == operation.Started))
		})
	}
}
