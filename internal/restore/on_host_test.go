package restore_test

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/snapshot/disk"
	"github.com/drover-project/drover/internal/snapshot/file"
	"github.com/drover-project/drover/internal/workload/supervisor"
	"github.com/drover-project/drover/test/support/clustertest"
)

// hosts are the hosts by namespace.
var hosts sync.Map

// host imitates the supervisor and the pods of a server whose snapshots are in a local directory.
type host struct {
	disk.Supervisor
	dir  string
	pods client.Client
}

func openDisk(_ context.Context, cp *controlplanev1.RKE2ControlPlane) (*disk.Disk, error) {
	h, ok := hosts.Load(cp.Namespace)
	if !ok {
		return nil, errors.New("no connection")
	}
	return &disk.Disk{Machine: "former", Node: "n0", Supervisor: h.(*host), Cluster: h.(*host)}, nil
}

func (h *host) Snapshots(context.Context) (out []supervisor.Snapshot, _ error) {
	entries, err := os.ReadDir(h.dir)
	for _, e := range entries {
		if info, err := e.Info(); err == nil {
			out = append(out, supervisor.Snapshot{Name: e.Name(), Path: filepath.Join(h.dir, e.Name()), Size: info.Size(), Modified: info.ModTime()})
		}
	}
	return out, err
}

func (h *host) DeleteSnapshot(_ context.Context, name string) error {
	return os.Remove(filepath.Join(h.dir, name))
}

func (h *host) Client() client.Client { return h.pods }

// Stream leaves out the words that enter the namespaces of the host.
func (*host) Stream(ctx context.Context, _, _, _ string, command []string, input io.Reader, output io.Writer) error {
	command = command[slices.Index(command, "/usr/bin/env"):]
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Stdin, cmd.Stdout = input, output
	return cmd.Run()
}

func (h *host) files() ([]string, error) { return filepath.Glob(h.dir + "/*") }

// newSite returns a world without a bucket, whose host has the snapshot nightly.
func newSite(t *testing.T, servers int32) (*world, *host) {
	t.Helper()
	run := func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.CreateOption) error {
		running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
		o.(*corev1.Pod).Status = corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{{State: running}}}
		return c.Create(ctx, o, options...)
	}
	node := clustertest.Node("n0")
	node.Status.Images = []corev1.ContainerImage{{Names: []string{"docker.io/rancher/mirrored-pause:3.6"}}}
	h := &host{dir: t.TempDir(), pods: fake.NewClientBuilder().WithObjects(node).
		WithIndex(&corev1.Pod{}, "spec.nodeName", func(o client.Object) []string { return []string{o.(*corev1.Pod).Spec.NodeName} }).
		WithInterceptorFuncs(interceptor.Funcs{Create: run}).Build()}
	return newWorld(t, func(w *world, cp *controlplanev1.RKE2ControlPlane) {
		cp.Spec.Replicas, cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &servers, nil
		content, err := os.ReadFile(snapshot)
		w.Expect(err).NotTo(HaveOccurred())
		w.Expect(os.WriteFile(filepath.Join(h.dir, nightly), content, 0o600)).To(Succeed())
		hosts.Store(w.namespace, h)
	}), h
}

// The API of the world never responds, so the restore waits after the verification.
func TestCopyOnTheHostIsDeletedAfterARefusal(t *testing.T) {
	t.Parallel()
	w, h := newSite(t, 1)
	w.request("back", nightly, confirmation)
	source := filepath.Join(h.dir, nightly)
	w.Eventually(h.files).Should(ConsistOf(source, Satisfy(func(path string) bool {
		facts, err := file.Inspect(t.Context(), path)
		return err == nil && facts.Revision > w.facts.Revision
	})))
	w.await("back", isPending, "The data are verified")
	setSpec(`{"replicas":3}`)(w)
	w.await("back", refused, "restores only a single server")
	w.Eventually(h.files).Should(ConsistOf(source))
	w.untouched()
}

// The finalizer keeps the object from being reconciled while its restore ends.
func TestCopyOnTheHostIsDeletedIfTheObjectWentBeforeTheEnd(t *testing.T) {
	t.Parallel()
	w, h := newSite(t, 1)
	w.request("back", nightly, confirmation)
	w.await("back", isPending, "The data are verified")
	w.Expect(h.files()).To(HaveLen(2))
	w.patch(&controlplanev1.RKE2Restore{}, "back", `{"metadata":{"finalizers":["example.com/test"]}}`)
	w.delete(&controlplanev1.RKE2Restore{}, "back")

	cluster := &clusterv1.Cluster{}
	rec, err := record.Restores.Lookup(t.Context(), api, w.key("back"))
	w.Expect(errors.Join(err, api.Get(t.Context(), w.key(rec.Cluster), cluster))).To(Succeed())
	rec.Phase = record.Completed
	w.Expect(rec.Save(t.Context(), api, cluster, "back")).NotTo(BeNil())
	w.patch(&controlplanev1.RKE2Restore{}, "back", `{"metadata":{"finalizers":null}}`)
	w.Eventually(h.files).Should(ConsistOf(filepath.Join(h.dir, nightly)))
}

func TestThreeServersNeedABucket(t *testing.T) {
	t.Parallel()
	w, h := newSite(t, 3)
	w.request("back", nightly, confirmation)
	w.await("back", refused, "restores only a single server, and the cluster has 3")
	w.Expect(h.files()).To(HaveLen(1))
	w.untouched()
}
