// Package export collects the objects that a restore in a new management cluster needs, and writes them to one file.
//
// The objects describe a cluster that has lost all its servers. Drover starts no server for such a cluster until an
// RKE2Restore brings the data, so the order of the user's commands can't produce an empty cluster.
package export

import (
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
)

// Export contains the objects of one Cluster. The objects are secret, the warnings are not.
type Export struct {
	// Cluster is the namespace and name of the Cluster.
	Cluster client.ObjectKey
	// Objects are in the order of their creation. The Cluster is the last object, because its
	// topology would create a second set of the objects that do not exist yet.
	Objects []*unstructured.Unstructured
	// Warnings name what a restore may need beyond the Objects.
	Warnings []string
}

// Collect reads the objects of a Cluster. Collect fails if a restore could not work with the result.
func Collect(ctx context.Context, c client.Client, key client.ObjectKey) (*Export, error) {
	r := &collector{client: c, export: Export{Cluster: key}, seen: map[target]bool{}}
	cluster, cp := &clusterv1.Cluster{}, &controlplanev1.RKE2ControlPlane{}
	root, err := r.readAs(ctx, target{clusterKind, key}, cluster)
	if err != nil {
		return nil, err
	}
	planeKey, ok := scope.ControlPlaneOf(cluster)
	if !ok {
		return nil, fmt.Errorf("the Cluster %s has no RKE2ControlPlane", key)
	}
	plane, err := r.readAs(ctx, target{scope.ControlPlaneKind, planeKey}, cp)
	if err != nil {
		return nil, err
	}
	if !scope.Initialized(cp) && !scope.ClusterInitialized(cluster) {
		return nil, fmt.Errorf("the first server of Cluster %s has not started, so there is nothing to restore: export the Cluster later", key)
	}
	r.warnAboutData(cp)
	// Only the status may have shown the fact, and the file has no status.
	metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.InitializedAnnotation, "true")
	plane.SetAnnotations(cp.Annotations)
	for _, step := range []func() error{
		func() error { return r.identity(ctx, cp) },
		func() error { return r.keptTokens(ctx, cp) },
		func() error { return r.add(ctx, plane) },
		func() error { return r.members(ctx) },
		func() error { return r.add(ctx, root) },
		r.warnAboutRefusals,
	} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	return &r.export, nil
}

// collector adds each object once, after the objects that it refers to.
type collector struct {
	client client.Client
	export Export
	seen   map[target]bool
}

func (r *collector) warn(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(r.export.Warnings, text) {
		r.export.Warnings = append(r.export.Warnings, text)
	}
}

func (r *collector) warnAboutData(cp *controlplanev1.RKE2ControlPlane) {
	switch server := cp.Spec.ServerConfig; {
	case server.ExternalDatastoreSecret != nil:
		r.warn("RKE2ControlPlane %s has an external datastore. With the objects of the file, new servers start at once, without an RKE2Restore.", cp.Name)
	case server.Etcd.BackupConfig.S3 == nil:
		r.warn("RKE2ControlPlane %s has no bucket, so no snapshot outlives the servers. Set spec.serverConfig.etcd.backupConfig.s3, and export again.", cp.Name)
	}
}

// identity adds the current tokens and the CAs. Drover creates none of them for a cluster that
// had servers, and recognizes the data of another cluster by them.
func (r *collector) identity(ctx context.Context, cp *controlplanev1.RKE2ControlPlane) error {
	key := r.export.Cluster
	names := secrets.Names(key.Name)
	// Drover finds out by the Secrets whether an adopted cluster has these CAs, and whether it is adopted.
	adopted := desired.Adopted(cp)
	optional := map[string]bool{names.AgentToken: adopted, names.EtcdCA: adopted || cp.IsLegacy(), names.EtcdPeerCA: adopted || cp.IsLegacy()}
	for _, name := range []string{names.Token, names.AgentToken, names.ServerCA, names.ClientCA, names.EtcdCA, names.EtcdPeerCA} {
		err := r.include(ctx, target{secretKind, client.ObjectKey{Namespace: key.Namespace, Name: name}}, required)
		if notUsed := optional[name] && apierrors.IsNotFound(err); err != nil && !notUsed {
			return err
		}
	}
	token, err := secrets.LookupToken(ctx, r.client, key)
	if problem := secrets.PreviousTokenProblem(cp, key.Name, token); problem != "" {
		r.warn("%s. Then export again.", problem)
	}
	return err
}

// keptTokens adds the tokens that open older snapshots. Tokens that were kept only for other Clusters are left out.
func (r *collector) keptTokens(ctx context.Context, cp *controlplanev1.RKE2ControlPlane) error {
	key := r.export.Cluster
	list := &metav1.PartialObjectMetadataList{}
	list.APIVersion = "v1"
	list.Kind = "SecretList"
	if err := r.client.List(ctx, list, client.InNamespace(key.Namespace)); err != nil {
		return fmt.Errorf("failed to list the Secrets of namespace %s: %w", key.Namespace, err)
	}
	for i := range list.Items {
		secret := &list.Items[i]
		hash, kept := strings.CutPrefix(secret.Name, secrets.KeptToken(""))
		if !kept {
			continue
		}
		// A Secret that a user has created has no label.
		owner := secret.Labels[clusterv1.ClusterNameLabel]
		if owner != "" && owner != key.Name && !record.IsPreviousToken(cp, hash) {
			continue
		}
		if err := r.include(ctx, target{secretKind, client.ObjectKeyFromObject(secret)}, required); err != nil {
			return err
		}
	}
	return nil
}

// members adds the objects that name the Cluster. Their Machines are created anew.
func (r *collector) members(ctx context.Context) error {
	key := r.export.Cluster
	for _, kind := range []string{"MachineDeployment", "MachinePool", "MachineHealthCheck"} {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(clusterv1.GroupVersion.WithKind(kind + "List"))
		if err := r.client.List(ctx, list, client.InNamespace(key.Namespace)); err != nil && !meta.IsNoMatchError(err) {
			return fmt.Errorf("failed to list the %ss of namespace %s: %w", kind, key.Namespace, err)
		}
		for i := range list.Items {
			o := &list.Items[i]
			if text(o.Object, "spec", "clusterName") != key.Name || o.GetDeletionTimestamp() != nil {
				continue
			}
			if err := r.add(ctx, o); err != nil {
				return err
			}
		}
	}
	return nil
}

// include reads an object and adds it.
func (r *collector) include(ctx context.Context, t target, how treatment) error {
	if r.seen[t] {
		return nil
	}
	o, err := r.read(ctx, t)
	if err != nil {
		return err
	}
	if how == alone {
		r.seen[t] = true
		r.export.Objects = append(r.export.Objects, manifest(o))
		return nil
	}
	return r.add(ctx, o)
}

// add adds what an object refers to, and then the object.
func (r *collector) add(ctx context.Context, o *unstructured.Unstructured) error {
	from := targetOf(o)
	r.seen[from] = true
	for _, ref := range referencesOf(o) {
		if err := r.follow(ctx, from, ref); err != nil {
			return err
		}
	}
	r.export.Objects = append(r.export.Objects, manifest(o))
	return nil
}

func (r *collector) follow(ctx context.Context, from target, ref reference) error {
	var err error
	if ref.treatment != outside {
		err = r.include(ctx, ref.target, ref.treatment)
	}
	switch {
	case ref.treatment == outside, ref.treatment == presumed && apierrors.IsNotFound(err):
		r.warn("%s refers to %s, which is not in the file.", from, ref.target)
	case err != nil:
		return fmt.Errorf("%s, %s: %w", from, ref.field, err)
	case ref.key.Namespace != from.key.Namespace:
		r.warn("The file contains %s from another namespace, because %s refers to it. A restore needs that namespace, too.", ref.target, from)
	}
	return nil
}

// read reads an object in the version that the API server prefers.
func (r *collector) read(ctx context.Context, t target) (*unstructured.Unstructured, error) {
	mapping, err := r.client.RESTMapper().RESTMapping(t.kind)
	if err != nil {
		return nil, fmt.Errorf("failed to read %s: %w", t, err)
	}
	o := &unstructured.Unstructured{}
	o.SetGroupVersionKind(mapping.GroupVersionKind)
	if err := r.client.Get(ctx, t.key, o); err != nil {
		return nil, fmt.Errorf("failed to read %s: %w", t, err)
	}
	return o, nil
}

// readAs also fills a typed object. The untyped one keeps the fields that this program does not know.
func (r *collector) readAs(ctx context.Context, t target, typed client.Object) (*unstructured.Unstructured, error) {
	o, err := r.read(ctx, t)
	if err != nil {
		return nil, err
	}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, typed); err != nil {
		return nil, fmt.Errorf("failed to decode %s: %w", t, err)
	}
	return o, nil
}
