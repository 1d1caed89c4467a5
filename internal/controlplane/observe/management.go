package observe

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
)

// countWorkers counts the worker Machines and MachinePools, which must be
// deleted before the control plane. The count is only needed during a deletion.
// Each deleted worker triggers an observation, so the count comes from the cache
// until the cache contains no worker. Once all servers are released, no action depends
// on the count until the last Machine is gone, and the cache is sufficient.
func (o *Observer) countWorkers(ctx context.Context, s *scope.Scope, observed *model.Observation) error {
	if !observed.IsDeleted() {
		return nil
	}
	count, err := workersIn(ctx, o.Client, s)
	if err != nil || (count == 0 && !allReleased(s)) {
		count, err = workersIn(ctx, o.Live, s)
	}
	observed.Cluster.Workers = count
	return err
}

func workersIn(ctx context.Context, reader client.Reader, s *scope.Scope) (count int, err error) {
	here := []client.ListOption{client.InNamespace(s.Cluster.Namespace), client.MatchingLabels{clusterv1.ClusterNameLabel: s.Cluster.Name}, client.UnsafeDisableDeepCopy}
	machines := &clusterv1.MachineList{}
	if err := reader.List(ctx, machines, here...); err != nil {
		return 0, fmt.Errorf("failed to list Machines of cluster %s: %w", s.ClusterKey(), err)
	}
	for i := range machines.Items {
		if _, ok := machines.Items[i].Labels[clusterv1.MachineControlPlaneLabel]; !ok {
			count++
		}
	}
	if allReleased(s) {
		return count, nil
	}
	pools := &clusterv1.MachinePoolList{}
	if err := reader.List(ctx, pools, here...); err != nil && !meta.IsNoMatchError(err) {
		return 0, fmt.Errorf("failed to list MachinePools of cluster %s: %w", s.ClusterKey(), err)
	}
	return count + len(pools.Items), nil
}

// allReleased reports whether Machines exist, and all are being deleted without a hook of Drover.
func allReleased(s *scope.Scope) bool {
	for _, m := range s.Machines {
		var facts model.Machine
		hooks(m, &facts)
		if m.DeletionTimestamp.IsZero() || facts.PreDrainHook || facts.PreTerminateHook {
			return false
		}
	}
	return len(s.Machines) > 0
}

// certificates reports whether the Secrets that every server needs are valid. A
// missing or invalid Secret is a known fact. After a failed read, the fact is
// unknown.
func (o *Observer) certificates(ctx context.Context, s *scope.Scope, c *model.Cluster) {
	var problems []string
	for _, err := range o.secretErrors(ctx, s) {
		var content *secrets.ContentError
		if !errors.As(err, &content) {
			c.Certificates = model.Unknown[bool](err.Error(), o.Now())
			return
		}
		problems = append(problems, content.Error())
	}
	c.Certificates = model.Known(len(problems) == 0, o.Now())
	c.CertificateProblem = strings.Join(problems, "; ")
}

func (o *Observer) secretErrors(ctx context.Context, s *scope.Scope) []error {
	var out []error
	add := func(err error) {
		if err != nil {
			out = append(out, err)
		}
	}
	for _, purpose := range s.CAs() {
		_, err := secrets.LookupCA(ctx, o.Client, s.ClusterKey(), purpose)
		add(err)
	}
	_, err := secrets.LookupToken(ctx, o.Client, s.ClusterKey())
	add(err)
	if !desired.Adopted(s.ControlPlane) {
		_, err = secrets.LookupAgentToken(ctx, o.Client, s.ClusterKey())
		add(err)
	}
	// After the first server has started, an invalid kubeconfig does not prevent
	// new servers, because no server needs the kubeconfig. Upkeep reports the
	// problem.
	if !s.InitializedOnRecord() {
		add(o.kubeconfigError(ctx, s))
	}
	return out
}

func (o *Observer) kubeconfigError(ctx context.Context, s *scope.Scope) error {
	key := client.ObjectKey{Namespace: s.Cluster.Namespace, Name: secrets.Names(s.Cluster.Name).Kubeconfig}
	found := &corev1.Secret{}
	err := o.Client.Get(ctx, key, found)
	switch {
	case apierrors.IsNotFound(err):
		return &secrets.ContentError{Secret: key, NotFound: true, Problem: "the Secret does not exist"}
	case err != nil:
		return fmt.Errorf("failed to read Secret %s: %w", key, err)
	case len(found.Data[secrets.ValueKey]) == 0:
		return &secrets.ContentError{Secret: key, Problem: "key " + secrets.ValueKey + " is missing; delete the Secret, Drover creates the Secret again"}
	default:
		return nil
	}
}

// mayCreate reports whether Drover may soon create a server that joins. Only
// then the registration address and the bootstrap data of the next server are
// relevant. Without any server, the registration address refuses all
// connections, which must not prevent the next server.
func mayCreate(observed model.Observation) bool {
	if !observed.ControlPlane.Initialized || observed.IsDeleted() || len(observed.Machines) == 0 {
		return false
	}
	for _, m := range observed.Machines {
		awaitsRollout := !m.UpToDate() && observed.ControlPlane.RolloutHeld == ""
		if m.Deleting || m.Unhealthy != nil || awaitsRollout {
			return true
		}
	}
	return len(observed.Machines) < observed.ControlPlane.Replicas
}

func (o *Observer) registration(ctx context.Context, s *scope.Scope, c *model.Cluster) {
	addresses := s.RegistrationAddresses()
	if len(addresses) == 0 {
		c.Registration = model.Unknown[bool]("the registration address is not known yet", o.Now())
		return
	}
	c.RegistrationAddress = addresses[0]
	c.Registration = o.accepts(ctx, s, addresses[0])
}

// slowJoins looks for RKE2 on servers that take long to join.
func (o *Observer) slowJoins(ctx context.Context, s *scope.Scope, observed *model.Observation) {
	for i := range observed.Machines {
		m := &observed.Machines[i]
		if !lacksMember(observed, m.Name) || !m.NodeAbsent || m.SeenFor < model.SlowJoin {
			continue
		}
		// Each address may use up its time-out.
		var wg sync.WaitGroup
		var open atomic.Bool
		for _, host := range scope.Addresses(s.Machines[m.Name]) {
			wg.Go(func() {
				if accepts := o.accepts(ctx, s, net.JoinHostPort(host, strconv.Itoa(scope.RegistrationPort))); accepts.Known && accepts.Value {
					open.Store(true)
				}
			})
		}
		wg.Wait()
		m.JoinUnanswered = open.Load()
	}
}

// accepts reports whether connections to an address are accepted. A time-out
// proves nothing: nodes may reach what the management cluster does not.
func (o *Observer) accepts(ctx context.Context, s *scope.Scope, address string) model.Fact[bool] {
	key := string(s.Cluster.UID) + " " + address
	if fact, recent := o.memory.recent(key, o.Now()); recent {
		return fact
	}
	ctx, cancel := context.WithTimeout(ctx, workload.TimeoutsOf(ctx).TCP())
	defer cancel()
	conn, err := o.Dial(ctx, "tcp", address)
	at := o.Now()
	fact := model.Known(true, at)
	switch {
	case err == nil:
		_ = conn.Close()
	case errors.Is(err, syscall.ECONNREFUSED):
		// A refusal comes at once and blocks a rollout: it is not remembered.
		return model.Known(false, at)
	default:
		fact = model.Unknown[bool](fmt.Sprintf("connect to %s: %v", address, err), at)
	}
	o.memory.remember(key, fact)
	return fact
}
