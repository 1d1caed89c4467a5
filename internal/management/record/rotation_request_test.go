package record_test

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
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestStateOfARotation(t *testing.T) {
	rec := func(phase, uid string) string {
		return fmt.Sprintf(`{"cluster":"c","phase":%q,"source":"Token","request":%q,"rotation":{"id":"x","calls":["ReplaceToken"],"step":"Prepare"}}`, phase, uid)
	}
	const named, restored = controlplanev1.RotationAnnotation, controlplanev1.RestoreAnnotation
	for name, c := range map[string]struct {
		rec, annotation             string
		showsStart, forbidden, lost bool
		want                        record.Phase
	}{
		"prepared":                            {rec: rec("Verified", "this"), want: record.Verified},
		"prepared and moved":                  {rec: rec("Verified", "previous"), want: record.Requested},
		"prepared before a restore":           {rec: rec("Verified", "this"), annotation: restored, want: record.Requested},
		"a restore has the same name":         {annotation: restored, want: record.Requested},
		"moved, and the annotation is lost":   {rec: rec("Started", "previous"), want: record.Started},
		"only the annotation remembers":       {annotation: named, lost: true},
		"only the status remembers":           {showsStart: true, lost: true},
		"the record has no progress":          {rec: `{"cluster":"c","phase":"Started"}`, annotation: named, lost: true},
		"another Secret has the name":         {rec: "password", want: record.Refused},
		"the user may not read the record":    {annotation: named, forbidden: true, want: record.Requested},
		"the status stands in for the record": {annotation: named, forbidden: true, showsStart: true, want: record.Started},
	} {
		t.Run(name, func(t *testing.T) {
			g, w := NewWithT(t), clustertest.New(t, 0)
			object := &controlplanev1.RKE2Rotation{
				ObjectMeta: metav1.ObjectMeta{Name: "r", UID: "this"}, Spec: controlplanev1.RKE2RotationSpec{ClusterName: "c", What: controlplanev1.RotateToken},
			}
			s, reader := w.Scope().Subject(), client.Reader(w.Management)
			s.ControlPlane.Annotations = map[string]string{c.annotation: "r"}
			if c.rec != "" {
				w.AddSecret("r-rotation", map[string][]byte{"record": []byte(c.rec)})
			}
			if c.showsStart {
				object.Status.Conditions = []metav1.Condition{{Type: controlplanev1.RotationCompletedCondition, Reason: controlplanev1.RotationInProgressReason}}
			}
			if c.forbidden {
				reader = interceptor.NewClient(w.Management, interceptor.Funcs{Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
					return apierrors.NewForbidden(corev1.Resource("secrets"), "r-rotation", nil)
				}})
			}
			o, err := s.State(t.Context(), reader, "r", record.RequestOf(object))
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(o.Phase()).To(Equal(c.want))
			g.Expect(o.Lost).To(Equal(c.lost))
			g.Expect(o.Rotating() != nil).To(Equal(c.want == record.Verified || c.want == record.Started))
		})
	}
}
