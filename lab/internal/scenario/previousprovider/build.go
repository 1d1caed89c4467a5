package previousprovider

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"net"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apiserver/pkg/storage/names"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/controllers/external"
	"sigs.k8s.io/cluster-api/util"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/cluster-api/util/patch"
	"sigs.k8s.io/cluster-api/util/secret"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/caprke2"
)

// The API versions in owner references. The first server comes from a release that wrote the older version.
const (
	olderVersion = "v1beta1"
	newerVersion = "v1beta2"
)

// tokenBytes is the length of a token before the token is written in hexadecimal digits.
const tokenBytes = 16

// Provider plays CAPRKE2 for one cluster.
type Provider struct {
	// Client has an administrator's access to the management cluster.
	Client client.Client
	// Dial opens a connection to an address of the cluster.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Cluster is the key of the Cluster and of the control plane, which have the same name.
	Cluster client.ObjectKey
	// Say receives a line for each step.
	Say func(string)
}

// builder is the state of a Provider at work.
type builder struct {
	Provider
	made       caprke2.Cluster
	cas        secret.Certificates
	token      string
	kubeconfig []byte
}

// Build creates the servers and workers of the stored manifests, and returns when all are ready. The manifests must
// contain the defaults of CAPRKE2's admission, and Cluster API and the infrastructure provider must run. The duration is
// limited only by ctx.
func (p Provider) Build(ctx context.Context) error {
	b := newBuilder(p)
	for _, step := range []func(context.Context) error{b.prepare, b.buildServers, b.buildWorkers} {
		if err := step(ctx); err != nil {
			return fmt.Errorf("failed to build cluster %s: %w", p.Cluster.Name, err)
		}
	}
	return nil
}

func newBuilder(p Provider) *builder {
	p.Client = client.WithFieldOwner(client.WithFieldValidation(p.Client, metav1.FieldValidationStrict), string(caprke2.Manager))
	return &builder{Provider: p, made: caprke2.Cluster{OwnerVersion: olderVersion}}
}

// prepare creates what the first server needs.
func (b *builder) prepare(ctx context.Context) (err error) {
	key := metav1.ObjectMeta{Namespace: b.Cluster.Namespace, Name: b.Cluster.Name}
	cluster, controlPlane := &clusterv1.Cluster{ObjectMeta: key}, &controlplanev1.RKE2ControlPlane{ObjectMeta: key}
	b.made.Cluster, b.made.ControlPlane = cluster, controlPlane
	if err := b.awaitObject(ctx, "the infrastructure of the cluster", cluster, func() bool {
		return ptr.Deref(cluster.Status.Initialization.InfrastructureProvisioned, false) && cluster.Spec.ControlPlaneEndpoint.IsValid()
	}); err != nil {
		return err
	}
	if err := b.awaitObject(ctx, "the control plane object", controlPlane, func() bool {
		return util.IsOwnedByObject(controlPlane, cluster, clusterv1.GroupVersion.WithKind("Cluster").GroupKind())
	}); err != nil {
		return err
	}
	if err := b.patch(ctx, b.made.ControlPlane, func() error {
		controllerutil.AddFinalizer(b.made.ControlPlane, controlplanev1.RKE2ControlPlaneFinalizer)
		return nil
	}); err != nil {
		return err
	}
	if b.cas, err = caprke2.NewCAs(); err != nil {
		return err
	}
	random := make([]byte, tokenBytes)
	_, _ = rand.Read(random) // never fails
	b.token = hex.EncodeToString(random)
	kubeconfig, err := b.made.KubeconfigSecret(b.cas)
	if err != nil {
		return err
	}
	b.kubeconfig = kubeconfig.Data[secret.KubeconfigDataName]
	return caprke2.Create(ctx, b.Client, append(b.made.CASecrets(b.cas), b.made.TokenSecret(b.token), kubeconfig)...)
}

// patch changes the metadata of an object and writes the difference.
func (b *builder) patch(ctx context.Context, o client.Object, change func() error) error {
	before := o.DeepCopyObject().(client.Object)
	if err := change(); err != nil {
		return err
	}
	if err := b.Client.Patch(ctx, o, client.MergeFrom(before)); err != nil {
		return fmt.Errorf("failed to patch %T %s: %w", o, o.GetName(), err)
	}
	return nil
}

// patchStatus changes the status of an object and writes the difference.
func (b *builder) patchStatus(ctx context.Context, o client.Object, change func()) error {
	before := o.DeepCopyObject().(client.Object)
	change()
	if err := b.Client.Status().Patch(ctx, o, client.MergeFrom(before)); err != nil {
		return fmt.Errorf("failed to write the status of %T %s: %w", o, o.GetName(), err)
	}
	return nil
}

// template returns the infrastructure template of the servers, after the Cluster has become an owner of the template.
func (b *builder) template(ctx context.Context) (*unstructured.Unstructured, error) {
	template, err := external.GetObjectFromContractVersionedRef(ctx, b.Client, b.made.ControlPlane.Spec.MachineTemplate.Spec.InfrastructureRef, b.Cluster.Namespace)
	if err != nil {
		return nil, fmt.Errorf("failed to read the infrastructure template: %w", err)
	}
	return template, b.patch(ctx, template, func() error {
		return controllerutil.SetOwnerReference(b.made.Cluster, template, b.Client.Scheme())
	})
}

// buildServers creates the servers one after the other.
func (b *builder) buildServers(ctx context.Context) error {
	template, err := b.template(ctx)
	if err != nil {
		return err
	}
	for i := range ptr.Deref(b.made.ControlPlane.Spec.Replicas, 1) {
		s, err := b.newServer(template)
		if err != nil {
			return err
		}
		if err := b.buildServer(ctx, s, i); err != nil {
			return fmt.Errorf("server %s: %w", s.Machine.Name, err)
		}
		b.made.OwnerVersion = newerVersion
	}
	return nil
}

func (b *builder) newServer(template *unstructured.Unstructured) (caprke2.Server, error) {
	random := func() string { return names.SimpleNameGenerator.GenerateName(b.Cluster.Name + "-") }
	return b.made.NewServer(template, caprke2.Names{Machine: random(), Config: random(), Infrastructure: random()})
}

// buildServer creates a server and waits until the server is ready. The number of earlier servers is index.
func (b *builder) buildServer(ctx context.Context, s caprke2.Server, index int32) error {
	b.Say(fmt.Sprintf("CAPRKE2 creates server %s", s.Machine.Name))
	if err := s.Save(ctx, b.Client); err != nil {
		return err
	}
	if err := b.made.ApplyMetadata(ctx, b.Client, s); err != nil {
		return err
	}
	lock := b.made.Lock(s.Machine.Name)
	if index == 0 {
		if err := caprke2.Create(ctx, b.Client, lock); err != nil {
			return err
		}
	} else if err := b.Client.Delete(ctx, lock); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("failed to delete the lock of the first server: %w", err)
	}
	if err := b.bootstrap(ctx, s.Config, server, index > 0); err != nil {
		return err
	}
	if index == 0 {
		if err := b.awaitFirstServer(ctx); err != nil {
			return err
		}
		// Cluster API looks for Nodes only in an initialized cluster.
		if err := b.publishControlPlane(ctx, 1); err != nil {
			return err
		}
	}
	if err := b.awaitObject(ctx, "the Node of Machine "+s.Machine.Name, s.Machine, func() bool {
		return s.Machine.Status.NodeRef.IsDefined() && conditions.IsTrue(s.Machine, clusterv1.MachineReadyCondition)
	}); err != nil {
		return err
	}
	if err := b.publishMachine(ctx, s.Machine); err != nil {
		return err
	}
	return b.publishControlPlane(ctx, index+1)
}

func (b *builder) publishControlPlane(ctx context.Context, servers int32) error {
	return b.patchStatus(ctx, b.made.ControlPlane, func() { b.made.SetControlPlaneStatus(servers) })
}

// publishMachine writes the conditions of CAPRKE2 while Cluster API writes others.
func (b *builder) publishMachine(ctx context.Context, machine *clusterv1.Machine) error {
	helper, err := patch.NewHelper(machine, b.Client)
	if err == nil {
		err = helper.Patch(ctx, machine, patch.WithOwnedConditions{Conditions: caprke2.SetMachineConditions(machine)})
	}
	if err != nil {
		return fmt.Errorf("failed to write the conditions of Machine %s: %w", machine.Name, err)
	}
	return nil
}

// bootstrap creates the bootstrap data of a machine, once the Machine owns the RKE2Config.
func (b *builder) bootstrap(ctx context.Context, config *bootstrapv1.RKE2Config, r role, join bool) error {
	machine, err := b.awaitOwner(ctx, config)
	if err != nil {
		return err
	}
	n := node{role: r, version: machine.Spec.Version, settings: b.workerSettings()}
	if r == server {
		if n.settings, err = b.settings(join); err != nil {
			return err
		}
		if !join {
			n.cas = b.cas
		}
	}
	data, err := bootstrapData(n)
	if err != nil {
		return err
	}
	return b.publishData(ctx, config, data)
}

func (b *builder) publishData(ctx context.Context, config *bootstrapv1.RKE2Config, data []byte) error {
	if err := caprke2.Create(ctx, b.Client, b.made.BootstrapSecret(config, data)); err != nil {
		return err
	}
	return b.patchStatus(ctx, config, func() { caprke2.SetConfigStatus(config) })
}

// buildWorkers creates the bootstrap data of the RKE2Configs that Cluster API created for workers.
func (b *builder) buildWorkers(ctx context.Context) error {
	configs, err := b.awaitWorkerConfigs(ctx)
	if err != nil {
		return err
	}
	for i := range configs {
		b.Say(fmt.Sprintf("CAPRKE2 creates the bootstrap data of worker %s", configs[i].Name))
		if err := b.bootstrap(ctx, &configs[i], agent, true); err != nil {
			return fmt.Errorf("worker %s: %w", configs[i].Name, err)
		}
	}
	return nil
}
