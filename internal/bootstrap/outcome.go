package bootstrap

import (
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/cluster-api/util/conditions"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/workload/supervisor"
)

const (
	// bootTimeout is the expected maximum time between the bootstrap data and the Node of a machine.
	bootTimeout = 15 * time.Minute
	// bootRetry is the interval for machines without a Node. Infrastructure machines are not watched, because most of
	// their changes are irrelevant here.
	bootRetry = 30 * time.Second
	// lateRetry is the interval for machines that are overdue.
	lateRetry = 5 * time.Minute
)

// boot is the observed state of a machine that has its bootstrap data.
type boot struct {
	// node is the name of the machine's Node, empty if there is none.
	node string
	// infrastructure is the kind and name of the infrastructure machine, and host is what that object reports.
	infrastructure string
	host           scope.Host
	// providerID is that of the Machine, empty until the host is provisioned.
	providerID string
	// since is when the data were created. late is true if the Node is overdue.
	since time.Time
	late  bool
	// previousToken is true if the token in the data has been replaced.
	previousToken bool
	// supervisor is the result of a request to RKE2's supervisor on the machine, empty if there was no request.
	supervisor string
	// service is the name of RKE2's systemd service on the machine.
	service string
}

// outcome returns the condition BootstrapSucceeded. The message changes only if the observed state changes.
func (b boot) outcome() metav1.Condition {
	c := metav1.Condition{Type: bootstrapv1.BootstrapSucceededCondition, Status: metav1.ConditionUnknown}
	switch {
	case b.node != "":
		c.Status = metav1.ConditionTrue
		c.Reason = bootstrapv1.BootstrapSucceededReason
	case b.previousToken:
		c.Status = metav1.ConditionFalse
		c.Reason = bootstrapv1.BootstrapFailedReason
		c.Message = "The machine has no Node, and the token in its bootstrap data has been replaced. Delete the Machine"
	case b.host.BootstrapFailed:
		c.Status = metav1.ConditionFalse
		c.Reason = bootstrapv1.BootstrapFailedReason
		c.Message = fmt.Sprintf("%s reports a failed bootstrap: %s\nRead %s on %s", b.infrastructure, b.host.Text, render.FailurePath, b.hostName())
	case !b.late:
		c.Reason = bootstrapv1.WaitingForNodeReason
		c.Message = "The machine has its bootstrap data and no Node yet"
	default:
		c.Reason = bootstrapv1.BootstrapOverdueReason
		c.Message = fmt.Sprintf("The machine has had its bootstrap data since %s and has no Node; %s%s. Check the console of the machine, and "+
			"on the machine %s (the failed step), %s (all output) and journalctl --unit %s",
			b.since.UTC().Format(time.RFC3339), b.lastSeen(), b.supervisor, render.FailurePath, render.LogPath, b.service)
	}
	return c
}

func (b boot) hostName() string {
	if b.host.Address == "" {
		return "the host"
	}
	return "host " + b.host.Address
}

// lastSeen describes the report of the infrastructure provider.
func (b boot) lastSeen() string {
	switch {
	case b.host.Bootstrap == nil && b.host.Text != "":
		return b.infrastructure + " reports: " + b.host.Text
	case b.host.Bootstrap == nil:
		return b.infrastructure + " does not report the state of the bootstrap"
	case b.host.Bootstrap.Status == metav1.ConditionTrue && b.providerID != "":
		return b.infrastructure + " reports a successful bootstrap, so a Node may lack the provider ID " + b.providerID
	case b.host.Bootstrap.Status == metav1.ConditionTrue:
		return b.infrastructure + " reports a successful bootstrap"
	case b.host.Bootstrap.Status == metav1.ConditionFalse:
		said := strings.TrimSuffix(b.host.Bootstrap.Reason+": "+b.host.Bootstrap.Message, ": ")
		return fmt.Sprintf("%s reports that the bootstrap has not succeeded yet (%s)", b.infrastructure, said)
	default:
		return b.infrastructure + " reports that the bootstrap is still running"
	}
}

// retry returns the time until the next check, zero if a watch reports the next change.
func (b boot) retry() time.Duration {
	switch {
	case b.node != "":
		return 0
	case b.late:
		return lateRetry
	default:
		return bootRetry
	}
}

// checkBoot observes the bootstrap of a Machine that has its data. The machines of a pool can't be observed.
func (r *Reconciler) observeBoot(ctx context.Context, t *target) {
	if t.Pool != nil {
		return
	}
	t.boot = new(r.checkBoot(ctx, t))
	r.reportFailure(t)
}

func (r *Reconciler) checkBoot(ctx context.Context, t *target) boot {
	b := boot{
		node: t.Machine.Status.NodeRef.Name, infrastructure: t.Machine.Spec.InfrastructureRef.Kind + " " + t.Machine.Spec.InfrastructureRef.Name,
		service: "rke2-agent.service", since: time.Now(), providerID: t.Machine.Spec.ProviderID,
	}
	if b.node != "" {
		return b
	}
	if made := conditions.Get(t.Config, bootstrapv1.DataSecretAvailableCondition); made != nil && made.Status == metav1.ConditionTrue {
		b.since = made.LastTransitionTime.Time
		b.previousToken = r.hasPreviousToken(ctx, t)
	}
	b.late = time.Since(b.since) > bootTimeout
	// A bootstrap takes longer, and the Machine changes often at first.
	if time.Since(b.since) >= bootRetry {
		if found := scope.LookUp(ctx, r.APIReader, r.Client, t.Machine.Spec.InfrastructureRef, t.Machine.Namespace); found.Object != nil {
			b.host = scope.HostOf(t.Machine, found.Object)
		}
	}
	if t.IsServer() {
		b.service = "rke2-server.service"
		if b.late {
			b.supervisor = r.pingSupervisor(ctx, t)
		}
	}
	return b
}

// reportFailure records an event for a new failure. The condition contains the cause.
func (r *Reconciler) reportFailure(t *target) {
	if t.boot.outcome().Status != metav1.ConditionFalse || conditions.IsFalse(t.Config, bootstrapv1.BootstrapSucceededCondition) {
		return
	}
	r.Recorder.Eventf(t.Config, t.Machine, corev1.EventTypeWarning, failedEvent, "Boot",
		"The bootstrap of Machine %s failed; see condition %s%s", t.Machine.Name, bootstrapv1.BootstrapSucceededCondition, model.SeeRunbook(model.RunbookBootstrapFails))
}

// pingSupervisor returns the result of a request to RKE2's supervisor on a server, as the continuation of a sentence.
func (r *Reconciler) pingSupervisor(ctx context.Context, t *target) string {
	ca, err := secrets.LookupCA(ctx, r.APIReader, t.ClusterKey(), secrets.ServerCA)
	if err != nil {
		return ""
	}
	for _, address := range scope.Addresses(t.Machine) {
		if err := supervisor.Ping(ctx, supervisor.URL(address), ca.Cert); err == nil {
			return fmt.Sprintf("; RKE2 is running, because its supervisor responds on %s", address)
		}
	}
	return "; RKE2's supervisor does not respond, so RKE2 is not running or is unreachable from the management cluster"
}
