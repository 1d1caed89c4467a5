package rotation

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/model"
)

func TestWorkerWhosePodDoesNotStartGetsANewPod(t *testing.T) {
	w := newWorkerWorld(t, model.Certificates)
	w.addWorkers("a")
	allow := w.Calls
	w.Calls = func(_ string, o client.Object) error {
		if pod, isPod := o.(*corev1.Pod); isPod {
			pod.Spec.SecurityContext = &corev1.PodSecurityContext{RunAsNonRoot: ptr.To(true)}
		}
		return nil
	}
	w.Expect(w.run().Value).To(And(HaveField("Cause", model.CausePrerequisite), HaveField("Problem", ContainSubstring("has changed securityContext.runAsNonRoot"))))
	w.Calls = allow
	w.now = w.now.Add(90 * time.Second)
	w.completes("a")
}
