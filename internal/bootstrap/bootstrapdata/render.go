// Package bootstrapdata renders the bootstrap data of a machine from the objects of the management cluster. The
// bootstrap controller writes the rendered data. The control-plane controller renders the data of the next server
// before a healthy server is deleted, to verify that the data can be rendered.
//
// The package does not write objects, and errors never contain secrets.
package bootstrapdata

import (
	"context"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/render"
)

// Renderer renders bootstrap data.
type Renderer struct {
	// Reader reads the Secrets of the cluster, and referenced Secrets and ConfigMaps, without a cache.
	Reader client.Reader
	Settings
}

// Settings configure the rendering. All managers of an installation need the same settings.
type Settings struct {
	// CrossNamespaceReferences are the other namespaces in which specs may reference Secrets and ConfigMaps. A
	// reference to any further namespace is a Wait.
	CrossNamespaceReferences crossnamespace.Allowed
	// Limits are the maximum sizes of bootstrap data by kind of infrastructure.
	Limits Limits
}

// NextServer renders the bootstrap data of the next server of a running control plane. The data are secret. During a
// restore, the next server starts with the restored data. The error is the error of Render.
func (r *Renderer) NextServer(ctx context.Context, s *scope.Scope) (render.Output, error) {
	// The name is fixed, so that the same problem always has the same message.
	name := desired.Name(s.ControlPlane, "next")
	machine, err := desired.Machine(s.ControlPlane, s.Cluster, name, "")
	if err != nil {
		return render.Output{}, err
	}
	machine.Spec.InfrastructureRef.Kind = strings.TrimSuffix(s.Template.Ref.Kind, clusterv1.TemplateSuffix)
	// After a move, the status of the Cluster may not be set yet, although the cluster is initialized.
	cluster := s.Cluster.DeepCopy()
	cluster.Status.Initialization.ControlPlaneInitialized = ptr.To(true)

	t := &Target{Config: desired.Config(s.ControlPlane, cluster, name), Machine: machine, Cluster: cluster}
	if s.Operation.Is(record.Restores) {
		machine.Annotations[controlplanev1.RestoreAnnotation] = s.Operation.Name
		t.record = s.Operation.Record
	}
	var servers []clusterv1.Machine
	for _, name := range s.Names() {
		servers = append(servers, *s.Machines[name])
	}
	_, out, err := r.Render(ctx, t, s.ControlPlane, servers)
	return out, err
}

// Secret returns the Secret with the bootstrap data of an RKE2Config, without an owner.
func Secret(config client.ObjectKey, cluster string, out *render.Output) *corev1.Secret {
	return &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: config.Namespace, Name: config.Name, Labels: map[string]string{clusterv1.ClusterNameLabel: cluster}},
		Type:       secrets.Type,
		Data:       map[string][]byte{bootstrapv1.DataSecretValueKey: out.Data, bootstrapv1.DataSecretFormatKey: []byte(out.Format)},
	}
}
