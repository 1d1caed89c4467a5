package disk

import (
	"context"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/workload/supervisor"
)

func TestDirectoryIsThatOfTheRunningServer(t *testing.T) {
	g := NewWithT(t)
	cp, m := &controlplanev1.RKE2ControlPlane{}, &clusterv1.Machine{}
	cp.Spec.ServerConfig.Etcd.BackupConfig.Directory = "/desired"
	g.Expect(directoryOf(cp, m)).To(Equal("/desired"))
	m.Annotations = map[string]string{controlplanev1.ServerConfigurationAnnotation: `{"etcd":{"backupConfig":{"directory":"/current"}}}`}
	g.Expect(directoryOf(cp, m)).To(Equal("/current"))
}

func TestTheDirectoryWithWhichRKE2RunsComesFirst(t *testing.T) {
	g := NewWithT(t)
	node := &corev1.Node{}
	node.Annotations = map[string]string{"rke2.io/node-args": `["server","--etcd-snapshot-dir","/of/spec","--etcd-snapshot-dir","/mine"]`}
	current, former := inDirectories(supervisor.Client{}, node, "/of/spec")
	g.Expect(current).To(Equal(supervisor.Client{SnapshotDirectory: "/mine"}))
	g.Expect(former).To(Equal(supervisor.Client{SnapshotDirectory: "/of/spec"}))

	for _, node := range []*corev1.Node{node, {}} {
		current, former = inDirectories(supervisor.Client{}, node, "/mine/")
		g.Expect(current).To(Equal(supervisor.Client{SnapshotDirectory: "/mine/"}))
		g.Expect(former).To(BeNil())
	}
}

// folder is a directory with files of these names.
type folder map[string]bool

func (f folder) Snapshots(context.Context) (files []supervisor.Snapshot, _ error) {
	for name := range f {
		files = append(files, supervisor.Snapshot{Name: name})
	}
	return files, nil
}

func (f folder) SaveSnapshot(_ context.Context, base string) (string, error) {
	f[base] = true
	return base, nil
}

func (f folder) DeleteSnapshot(_ context.Context, name string) error {
	delete(f, name)
	return nil
}

func TestSnapshotsInTheDirectoryOfTheSpecStayUsable(t *testing.T) {
	g := NewWithT(t)
	current, former := folder{"both": true}, folder{"both": true, "old": true}
	d := &Disk{Supervisor: current, Former: former}
	g.Expect(d.Save(t.Context(), "new")).To(Equal("new"))
	g.Expect(d.List(t.Context(), "")).To(ConsistOf(HaveField("Name", "both"), HaveField("Name", "old"), HaveField("Name", "new")))
	g.Expect(d.Delete(t.Context(), "old")).To(Succeed())
	g.Expect([]folder{current, former}).To(Equal([]folder{{"both": true, "new": true}, {"both": true}}))
}
