package disk

import (
	"testing"

	. "github.com/onsi/gomega"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

func TestDirectoryIsThatOfTheRunningServer(t *testing.T) {
	g := NewWithT(t)
	cp, m := &controlplanev1.RKE2ControlPlane{}, &clusterv1.Machine{}
	cp.Spec.ServerConfig.Etcd.BackupConfig.Directory = "/desired"
	g.Expect(directoryOf(cp, m)).To(Equal("/desired"))
	m.Annotations = map[string]string{controlplanev1.ServerConfigurationAnnotation: `{"etcd":{"backupConfig":{"directory":"/current"}}}`}
	g.Expect(directoryOf(cp, m)).To(Equal("/current"))
}
