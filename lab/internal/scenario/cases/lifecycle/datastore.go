package lifecycle

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/machine/paths"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// datastoreName is the name of all objects of the external datastore.
const datastoreName = "datastore"

// datastoreScript is the user data of a host that only runs an etcd as datastore. etcd continues after the end of
// cloud-init.
const datastoreScript = `#cloud-config
runcmd:
- mkdir -p /var/lib/datastore
- setsid ` + paths.KubeBinary + ` etcd --name=datastore --data-dir=/var/lib/datastore --listen-client-urls=http://0.0.0.0:2379
  --advertise-client-urls=http://127.0.0.1:2379 --log-level=warn </dev/null >/var/log/datastore.log 2>&1 &
`

// startDatastore creates a host with an etcd outside of all clusters that Drover manages, and the Secret for
// externalDatastoreSecret. The host is the only machine of a Cluster without a control plane.
func startDatastore(ctx context.Context, r *harness.Run) {
	r.Note("starting a datastore on a host of its own")
	key := metav1.ObjectMeta{Namespace: harness.Namespace, Name: datastoreName}
	harness.Create(ctx, r.Management,
		harness.Object(harness.ClusterKind, datastoreName, harness.Fields{"infrastructureRef": harness.Ref(harness.LabClusterKind, datastoreName)}),
		harness.Object(harness.LabClusterKind, datastoreName, harness.Fields{}),
		&corev1.Secret{ObjectMeta: key, Type: clusterv1.ClusterSecretType, StringData: map[string]string{"value": datastoreScript, "format": "cloud-config"}},
		harness.Object(harness.LabMachineKind, datastoreName, harness.Fields{}),
		harness.Object(harness.MachineKind, datastoreName, harness.Fields{
			"clusterName": datastoreName, "bootstrap": harness.Fields{"dataSecretName": datastoreName},
			"infrastructureRef": harness.Ref(harness.LabMachineKind, datastoreName),
		}),
	)
	machine := &clusterv1.Machine{}
	harness.Require(r.WaitFor(ctx, "the datastore's host", func(ctx context.Context) (bool, string, error) {
		err := r.Management.Get(ctx, client.ObjectKey{Namespace: harness.Namespace, Name: datastoreName}, machine)
		return harness.InternalIP(machine) != "", "it has no address", err
	}))
	harness.Create(ctx, r.Management, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: harness.Namespace, Name: datastoreName + "-endpoint"},
		StringData: map[string]string{"endpoint": "http://" + harness.InternalIP(machine) + ":2379"},
	})
}
