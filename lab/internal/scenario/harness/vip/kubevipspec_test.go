package vip

import (
	"testing"

	. "github.com/onsi/gomega"
)

func TestKubeVIPComesFromTheTemplate(t *testing.T) {
	manifest := throughService(templateManifests("../../../../../templates/" + kubeVIPTemplate)["kube-vip.yaml"])
	NewWithT(t).Expect(manifest).To(And(
		ContainSubstring("kind: DaemonSet"), ContainSubstring("kind: RoleBinding"), ContainSubstring("image: "+KubeVIPImage+":"),
		ContainSubstring(Address), ContainSubstring("app.kubernetes.io/name: kube-vip"),
		Not(ContainSubstring("unused")), Not(ContainSubstring("KUBERNETES_SERVICE_")),
	))
}
