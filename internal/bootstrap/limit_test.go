package bootstrap

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// Data above the limit of the infrastructure is not created. A higher limit resolves the problem.
func TestDataAboveTheLimit(t *testing.T) {
	w := newWorld(t)
	w.provision()
	w.secrets()
	w.machineWith("cp-1", true, nil, func(config *bootstrapv1.RKE2Config) {
		config.ObjectMeta = metav1.ObjectMeta{
			Namespace: config.Namespace, Name: config.Name, OwnerReferences: config.OwnerReferences,
			Annotations: map[string]string{bootstrapv1.DataLimitAnnotation: "1000"},
		}
	})
	w.waits("cp-1", bootstrapv1.DataSecretNotAvailableReason,
		"but the maximum is 1000 because the annotation rke2.bootstrap.cluster.x-k8s.io/data-limit sets this limit: remove large "+
			"content from files, or include the content in the machine image; the largest parts are /etc/rancher/rke2/bootstrap.sh (")
	config := w.config("cp-1")
	w.patch(config, func() { config.Annotations[bootstrapv1.DataLimitAnnotation] = "65536" })
	w.hasData("cp-1")
}
