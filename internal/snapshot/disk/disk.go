// Package disk provides access to the snapshots on the host of a single server. RKE2's supervisor takes, lists and
// deletes them. Only their content passes through a pod.
package disk

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/internal/workload/connect"
	"github.com/drover-project/drover/internal/workload/nodetask"
	"github.com/drover-project/drover/internal/workload/supervisor"
)

// ErrNotOneServer means that the control plane has several servers, or none.
var ErrNotOneServer = errors.New("snapshots without a bucket need exactly one server")

// errMissing is bucket.ErrNotFound with another text.
type errMissing struct{ name, node string }

func (e errMissing) Error() string {
	return fmt.Sprintf("the host of Node %s has no snapshot %q", e.node, e.name)
}

// Is makes errors.Is find bucket.ErrNotFound.
func (errMissing) Is(target error) bool { return target == bucket.ErrNotFound }

// Supervisor is the part of supervisor.Client that a Disk needs.
type Supervisor interface {
	Snapshots(ctx context.Context) ([]supervisor.Snapshot, error)
	SaveSnapshot(ctx context.Context, base string) (string, error)
	DeleteSnapshot(ctx context.Context, name string) error
}

// Disk is RKE2's directory for snapshots on one host. Its methods are those of a bucket.Bucket.
type Disk struct {
	// Machine and Node name the server.
	Machine, Node string
	Supervisor    Supervisor
	// Former is the directory of the spec, if a file of the user has chosen another one. Earlier releases have saved there.
	Former  Supervisor
	Cluster nodetask.Streams
}

// Opener opens the disks of servers.
type Opener struct {
	// Live reads without a cache, and Cached with one.
	Live, Cached client.Reader
	Connector    *connect.Connector
}

// Open returns the disk of the only server, if its API responds. That proves the quorum, without which a request for
// snapshots would keep the supervisor busy permanently.
func (o Opener) Open(ctx context.Context, cp *controlplanev1.RKE2ControlPlane) (*Disk, error) {
	s, err := scope.Load(ctx, o.Live, o.Cached, cp)
	if err != nil {
		return nil, err
	}
	if len(s.Machines) != 1 {
		return nil, fmt.Errorf("%w, and the control plane has %d", ErrNotOneServer, len(s.Machines))
	}
	m := s.Machines[s.Names()[0]]
	if !m.Status.NodeRef.IsDefined() {
		return nil, fmt.Errorf("the status of Machine %s names no Node yet", m.Name)
	}
	var node *corev1.Node
	session, err := o.Connector.Open(ctx, s)
	if err == nil {
		node, err = session.Workload.Node(ctx, m.Status.NodeRef.Name)
	}
	if err != nil {
		return nil, fmt.Errorf("snapshots on the host need the API of the cluster; without it, restore by hand (%soperate/without-bucket.md#restore-by-hand): %w", model.Manual, err)
	}
	client, err := o.Connector.Supervisor(ctx, s, m.Name)
	d := &Disk{Machine: m.Name, Node: m.Status.NodeRef.Name, Cluster: session.Workload}
	d.Supervisor, d.Former = inDirectories(client, node, directoryOf(cp, m))
	return d, err
}

// inDirectories returns a client for the directory with which RKE2 runs, and one for that of the spec if they differ.
// Without a Node, only that of the spec is known.
func inDirectories(client supervisor.Client, node *corev1.Node, ofSpec string) (current, former Supervisor) {
	client.SnapshotDirectory = ofSpec
	if node == nil {
		return client, nil
	}
	config, _ := render.Reported(node.Annotations)
	reported := config.Value("etcd-snapshot-dir").Text
	if reported == "" || path.Clean(reported) == path.Clean(ofSpec) {
		return client, nil
	}
	former, client.SnapshotDirectory = client, reported
	return client, former
}

// directoryOf returns the directory that Drover has given a server. A change of the spec may not have reached the server yet.
func directoryOf(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine) string {
	config, isRecorded := desired.RecordedServerConfig(m)
	if !isRecorded {
		config = cp.Spec.ServerConfig
	}
	return config.Etcd.BackupConfig.Directory
}

// List returns the files whose names begin with a prefix.
func (d *Disk) List(ctx context.Context, prefix string) ([]bucket.Object, error) {
	current, former, err := d.files(ctx)
	if err != nil {
		return nil, err
	}
	var out []bucket.Object
	for _, f := range slices.Concat(current, former) {
		if strings.HasPrefix(f.Name, prefix) {
			out = append(out, bucket.Object{Name: f.Name, Size: f.Size, Modified: f.Modified, HostPath: f.Path, Metadata: map[string]string{bucket.NodeName: d.Node}})
		}
	}
	return out, nil
}

// files returns the files of both directories. A name counts once, because two paths may lead to one directory.
func (d *Disk) files(ctx context.Context) (current, former []supervisor.Snapshot, err error) {
	current, err = d.Supervisor.Snapshots(ctx)
	if err == nil && d.Former != nil {
		former, err = d.Former.Snapshots(ctx)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("failed to list the snapshots on Node %s: %w", d.Node, err)
	}
	return current, slices.DeleteFunc(former, func(f supervisor.Snapshot) bool { return hasName(current, f.Name) }), nil
}

func hasName(files []supervisor.Snapshot, name string) bool {
	return slices.ContainsFunc(files, func(f supervisor.Snapshot) bool { return f.Name == name })
}

// Stat returns one file. The error is bucket.ErrNotFound if there is none.
func (d *Disk) Stat(ctx context.Context, name string) (bucket.Object, error) {
	files, err := d.List(ctx, name)
	if err != nil {
		return bucket.Object{}, err
	}
	if i := slices.IndexFunc(files, func(o bucket.Object) bool { return o.Name == name }); i >= 0 {
		return files[i], nil
	}
	return bucket.Object{}, errMissing{name, d.Node}
}

// Save takes a snapshot, and returns the name of its file, which begins with base.
func (d *Disk) Save(ctx context.Context, base string) (string, error) {
	name, err := d.Supervisor.SaveSnapshot(ctx, base)
	if err != nil {
		return "", fmt.Errorf("failed to take a snapshot on Node %s: %w", d.Node, err)
	}
	return name, nil
}

// Get copies the content of a file.
func (d *Disk) Get(ctx context.Context, name string, w io.Writer) error {
	o, err := d.Stat(ctx, name)
	if err != nil {
		return err
	}
	return nodetask.Fetch(ctx, d.Cluster, d.Node, o.HostPath, o.Size, w)
}

// PutBeside copies a local file into the directory of another file, and returns its path on the host.
func (d *Disk) PutBeside(ctx context.Context, other bucket.Object, name, local string) (string, error) {
	target := path.Join(path.Dir(other.HostPath), name)
	return target, nodetask.Store(ctx, d.Cluster, d.Node, target, local)
}

// Delete deletes a file, if it exists. Only a listed name reaches RKE2, which would follow a path out of its directory.
func (d *Disk) Delete(ctx context.Context, name string) error {
	current, former, err := d.files(ctx)
	switch {
	case hasName(current, name):
		err = d.Supervisor.DeleteSnapshot(ctx, name)
	case hasName(former, name):
		err = d.Former.DeleteSnapshot(ctx, name)
	}
	if err != nil {
		return fmt.Errorf("failed to delete snapshot %s on Node %s: %w", name, d.Node, err)
	}
	return nil
}
