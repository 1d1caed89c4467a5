// Package operate requests snapshots, restores and rotations for an operator, and follows their
// progress. The package writes only the objects that request them, and reads no Secret.
package operate

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"strings"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/readonly"
)

// FieldManager owns the fields that the plugin writes. Flux removes the fields of each manager whose name begins with
// "kubectl", as the user agent of the plugin does.
const FieldManager = "drover-plugin"

var errNoCluster = errors.New("does not exist")

// Operator acts on one Cluster with the permissions of a user.
type Operator struct {
	// Inspect, if not nil, looks into the workload cluster before a rotation.
	Inspect func(context.Context, model.RotationSubject) Finding

	client  client.Client
	cluster client.ObjectKey
	console *Console
	// pause is the time between two reads of an object.
	pause time.Duration
	// patience is how long reads may fail in a row while an object is followed.
	patience time.Duration
	// lag is how long a status may be behind the cluster.
	lag time.Duration
}

// Options are common to all requests.
type Options struct {
	// Name is the name of the new object. If empty, a name is generated.
	Name string
	// Wait follows the object until its end.
	Wait bool
	// Timeout limits the wait for each object. Zero means no limit.
	Timeout time.Duration
}

// NewClient returns a client for the writes of the plugin.
func NewClient(config *rest.Config) (client.Client, error) {
	config = rest.CopyConfig(config)
	if config.Timeout == 0 {
		config.Timeout = readonly.CallTimeout
	}
	// Requests follow each other, and need no rate limit.
	config.QPS = -1
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), apiextensionsv1.AddToScheme(scheme), clusterv1.AddToScheme(scheme), controlplanev1.AddToScheme(scheme)); err != nil {
		return nil, fmt.Errorf("failed to register kinds: %w", err)
	}
	c, err := client.New(config, client.Options{Scheme: scheme, FieldOwner: FieldManager})
	if err != nil {
		return nil, fmt.Errorf("failed to create a client of the management cluster: %w", err)
	}
	return c, nil
}

// New returns an Operator for a Cluster. Nothing is read yet.
func New(config *rest.Config, cluster client.ObjectKey, console *Console) (*Operator, error) {
	c, err := NewClient(config)
	if err != nil {
		return nil, err
	}
	return &Operator{client: c, cluster: cluster, console: console, pause: time.Second, patience: 2 * time.Minute, lag: 15 * time.Second}, nil
}

// controlPlane returns the control plane of the Cluster, or why Drover would not act on
// a request.
func (o *Operator) controlPlane(ctx context.Context) (*controlplanev1.RKE2ControlPlane, error) {
	cluster := &clusterv1.Cluster{}
	if err := o.client.Get(ctx, o.cluster, cluster); apierrors.IsNotFound(err) {
		return nil, fmt.Errorf("the Cluster %s %w", o.cluster, errNoCluster)
	} else if err != nil {
		return nil, fmt.Errorf("failed to read Cluster %s: %w", o.cluster, err)
	}
	key, ok := scope.ControlPlaneOf(cluster)
	if !ok {
		return nil, fmt.Errorf("the Cluster %s has no RKE2ControlPlane", o.cluster)
	}
	cp := &controlplanev1.RKE2ControlPlane{}
	if err := o.client.Get(ctx, key, cp); err != nil {
		return nil, fmt.Errorf("failed to read RKE2ControlPlane %s: %w", key, err)
	}
	switch {
	case !cluster.DeletionTimestamp.IsZero() || !cp.DeletionTimestamp.IsZero():
		return nil, fmt.Errorf("the Cluster %s or its control plane is being deleted", o.cluster)
	case ptr.Deref(cluster.Spec.Paused, false):
		return nil, fmt.Errorf("the Cluster %s is paused: remove spec.paused", o.cluster)
	case annotations.HasPaused(cp):
		return nil, fmt.Errorf("RKE2ControlPlane %s is paused: remove the annotation %s", key, clusterv1.PausedAnnotation)
	}
	return cp, nil
}

// withSnapshots returns the control plane of the Cluster, or why Drover would not take or
// restore a snapshot.
func (o *Operator) withSnapshots(ctx context.Context) (*controlplanev1.RKE2ControlPlane, error) {
	cp, err := o.controlPlane(ctx)
	if err != nil {
		return nil, err
	}
	switch key := client.ObjectKeyFromObject(cp); {
	case cp.Spec.ServerConfig.ExternalDatastoreSecret != nil:
		return nil, fmt.Errorf("RKE2ControlPlane %s has an external datastore: use the backups of the database", key)
	case cp.Spec.ServerConfig.Etcd.BackupConfig.S3 == nil && !desired.KeepsSnapshotsOnHost(cp):
		return nil, fmt.Errorf("RKE2ControlPlane %s has no bucket for snapshots, and only a single server can do without: set spec.serverConfig.etcd.backupConfig.s3 (%soperate/without-bucket.md)",
			key, model.Manual)
	}
	return cp, nil
}

// named returns the metadata of an object in the namespace of the Cluster.
func (o *Operator) named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: o.cluster.Namespace, Name: name}
}

// checkName returns an error if the name of a new object is invalid or in use.
func (o *Operator) checkName(ctx context.Context, obj client.Object) error {
	if problems := validation.IsDNS1123Subdomain(obj.GetName()); len(problems) > 0 {
		return fmt.Errorf("invalid name %q: %s", obj.GetName(), strings.Join(problems, "; "))
	}
	switch err := o.client.Get(ctx, client.ObjectKeyFromObject(obj), blank(obj)); {
	case err == nil:
		return fmt.Errorf("%s already exists: choose another --name", title(obj))
	case !apierrors.IsNotFound(err):
		return fmt.Errorf("failed to read %s: %w", title(obj), err)
	}
	return nil
}

// create creates an object. An interrupt does not end the request, because the caller
// must know whether the object exists.
func (o *Operator) create(ctx context.Context, obj client.Object) error {
	if ctx.Err() != nil {
		return errInterrupted
	}
	// An older CRD would silently drop verifyOnly, and a dry run would be a restore.
	err := o.client.Create(context.WithoutCancel(ctx), obj, client.FieldValidation(metav1.FieldValidationStrict))
	var status apierrors.APIStatus
	switch {
	case err == nil:
		return nil
	case apierrors.ReasonForError(err) == metav1.StatusReasonBadRequest:
		return fmt.Errorf("failed to create %s: %w; if a field is unknown, the installed Drover is older than this plugin", title(obj), err)
	case errors.As(err, &status) && status.Status().Code < http.StatusInternalServerError:
		return fmt.Errorf("failed to create %s: %w", title(obj), err)
	default:
		return fmt.Errorf("failed to create %s: %w; the object may exist nevertheless: %s", title(obj), err, kubectl("get", obj))
	}
}

// blank returns an empty object of the same kind.
func blank[T client.Object](obj T) T {
	return reflect.New(reflect.TypeOf(obj).Elem()).Interface().(T)
}

func kind(obj client.Object) string { return reflect.TypeOf(obj).Elem().Name() }

func title(obj client.Object) string { return kind(obj) + " " + obj.GetName() }

// kubectl returns a command for an object.
func kubectl(verb string, obj client.Object) string {
	return fmt.Sprintf("kubectl %s %s %s -n %s", verb, strings.ToLower(kind(obj)), obj.GetName(), obj.GetNamespace())
}

func (o *Operator) explainCommand() string {
	return fmt.Sprintf("kubectl drover explain %s -n %s", o.cluster.Name, o.cluster.Namespace)
}

// timestamp returns the current time for a name.
func timestamp() string { return time.Now().UTC().Format("20060102-150405") }
