package operate

import (
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
)

// effects contains all that decides what a rotation does to a cluster.
type effects struct {
	spec         controlplanev1.RKE2RotationSpec
	controlPlane string
	servers      int32
	rounds       int
	// secretbox is true for a rotation of keys with that provider.
	secretbox        bool
	external, bucket bool
	// onHost is true if the only server keeps the snapshots.
	onHost bool
}

func effectsOf(r *controlplanev1.RKE2Rotation, cp *controlplanev1.RKE2ControlPlane, found Finding) effects {
	server := &cp.Spec.ServerConfig
	e := effects{
		spec: r.Spec, rounds: 1, controlPlane: cp.Name, servers: cp.Spec.ReplicasOrDefault(),
		secretbox: r.Spec.What == controlplanev1.RotateEncryptionKeys && server.SecretsEncryption != nil && server.SecretsEncryption.Provider == "secretbox",
		external:  server.ExternalDatastoreSecret != nil, bucket: server.Etcd.BackupConfig.S3 != nil, onHost: desired.KeepsSnapshotsOnHost(cp),
	}
	switch {
	case len(found.Calls) > 0:
		e.rounds = len(found.Calls)
		e.secretbox = slices.Contains(found.Calls, model.ReplaceKey)
	case r.Spec.What == controlplanev1.RotateEncryptionKeys && !e.secretbox:
		e.rounds = 3
	}
	return e
}

func (e effects) losesQuorum() bool { return e.servers == 2 && !e.external }

func (e effects) hidesSecrets() bool { return e.secretbox && e.servers > 1 }

// needsConfirmation reports whether Drover would wait for spec.acceptOutage.
func (e effects) needsConfirmation() bool { return e.losesQuorum() || e.hidesSecrets() }

// describe prints what the rotation will do.
func (e effects) describe(c *Console, cluster client.ObjectKey) {
	var rotates, keeps, workers string
	times := "once"
	if e.rounds > 1 {
		times = fmt.Sprintf("%d times", e.rounds)
	}
	switch e.spec.What {
	case controlplanev1.RotateCertificates:
		rotates = "the certificates of servers and workers, with their keys"
		keeps = "the CAs, so existing kubeconfigs stay valid"
		workers = "RKE2 restarts once on each worker, one at a time, after the servers"
	case controlplanev1.RotateEncryptionKeys:
		rotates = "the key that encrypts Secrets in the datastore; all Secrets are written again"
		keeps = "the certificates and the tokens"
		workers = "no restart"
	case controlplanev1.RotateToken:
		rotates = "the token of the servers, in Secret " + cluster.Name + "-token"
		keeps = "the CAs, the agent token, and the previous token for older snapshots"
		workers = "no restart, unless the cluster is adopted: there RKE2 restarts once on each worker, which shares the token"
	}
	c.Field("Cluster", "%s, control plane %s", cluster, e.controlPlane)
	c.Field("Rotates", "%s", rotates)
	c.Field("Keeps", "%s", keeps)
	c.Field("Snapshot", "%s", e.snapshot())
	servers := fmt.Sprintf("each of the %d servers, one at a time", e.servers)
	if e.servers == 1 {
		servers = "the only server"
	}
	c.Field("Servers", "RKE2 restarts %s on %s", times, servers)
	c.Field("Workers", "%s", workers)
	if e.spec.What == controlplanev1.RotateToken {
		c.Field("Afterwards", "Only the new token opens new snapshots. Renew your copy outside the management cluster: kubectl drover export %s -n %s --output-file FILE",
			cluster.Name, cluster.Namespace)
	}
	if e.servers == 1 {
		c.Field("Outage", "The Kubernetes API can be unavailable during each restart. Workloads keep running.")
	}
	if e.losesQuorum() {
		c.Field("Outage", "With two etcd members, each restart costs the quorum, and the Kubernetes API with it. Workloads keep running.")
	}
	if e.hidesSecrets() {
		c.Field("Outage", "With secretbox, one server replaces the key. Each other server can't read Secrets until its restart.")
		c.Field("Warning", "All writes of Secrets are refused until the last server has restarted, so that no Secret is lost.")
	}
	c.Line("")
}

func (e effects) snapshot() string {
	switch {
	case e.external:
		return "none: back up the external datastore first"
	case !e.bucket && !e.onHost:
		return "none, because the control plane has no bucket"
	case e.spec.SkipSnapshot:
		return "none, because of --skip-snapshot"
	case e.onHost:
		return "is taken first, and stays on the disk of the server"
	default:
		return "is taken first, and stored in the bucket"
	}
}
