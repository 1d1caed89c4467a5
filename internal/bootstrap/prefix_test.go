package bootstrap

import (
	"testing"

	. "github.com/onsi/gomega"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
)

func TestPrefixPrecedesTheNameOfSnapshots(t *testing.T) {
	const prefix = "id-012345678-"
	s3 := &controlplanev1.EtcdS3{Endpoint: "s3.example", Bucket: "b"}
	for name, c := range map[string]struct {
		prefix string
		backup controlplanev1.EtcdBackupConfig
		want   string
	}{
		"default name":     {prefix, controlplanev1.EtcdBackupConfig{S3: s3}, prefix + "etcd-snapshot"},
		"name of the user": {prefix, controlplanev1.EtcdBackupConfig{S3: s3, SnapshotName: "nightly"}, prefix + "nightly"},
		"no bucket":        {prefix, controlplanev1.EtcdBackupConfig{SnapshotName: "nightly"}, "nightly"},
		"existing cluster": {"", controlplanev1.EtcdBackupConfig{S3: s3}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.updateControlPlane(func(cp *controlplanev1.RKE2ControlPlane) {
				cp.Annotations = map[string]string{desired.SnapshotPrefixAnnotation: c.prefix}
				cp.Spec.ServerConfig.Etcd.BackupConfig = c.backup
			})
			w.provision()
			w.secrets()
			w.server("cp-1", nil)
			config := nodeConfig(w, w.hasData("cp-1"))
			if c.want == "" {
				w.Expect(config).NotTo(HaveKey("etcd-snapshot-name"))
			} else {
				w.Expect(config).To(HaveKeyWithValue("etcd-snapshot-name", c.want))
			}
		})
	}
}
