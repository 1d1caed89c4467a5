package check

import (
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/release"
	"github.com/drover-project/drover/internal/version"
)

// Facts are everything that was read about one cluster. The Reason of an unknown fact is a whole message.
type Facts struct {
	Namespace, Name string
	// Unreadable is why nothing else is known, empty if the objects of the control plane were read.
	Unreadable string
	// Observation is the control plane with the target in spec.version.
	Observation model.Observation
	// Asked is the version that the spec has now, zero if unknown.
	Asked version.Version
	// Unreachable is why the Nodes of the workload cluster were not read, empty if they were read.
	Unreachable string
	// Forbidden is the missing permission for which the workload cluster or etcd was not read, empty for none.
	Forbidden string
	Denied    []explain.Denied

	// Doubtful are the labels and annotations without the intended effect, and a missing order.
	Doubtful []string
	// Step is what admission finds about the change of the version itself.
	Step Admission
	// Settings are those of the servers, and then those of each group of workers.
	Settings []Settings
	// Servers is what the servers have in common, with the facts about the cluster.
	Servers Host
	// PendingChart is a chart of RKE2 that is not rolled out now, nil for none.
	PendingChart *model.PendingChart
	// Hosts has one item for each Node.
	Hosts model.Fact[[]Host]
	// APIServers are the API servers with a lower minor version than the target.
	APIServers []APIServer
	// Holds are the pods that Kubernetes does not evict, on Nodes that the upgrade drains or may drain.
	Holds model.Fact[[]Hold]
	// TaskPods has one item for each Node that may be changed in place, or one without a Node if none could be tried.
	TaskPods []TaskPod
	// Kubelets are the names of the workers' Nodes by the version that the kubelet reports.
	Kubelets model.Fact[map[string][]string]
	// Databases are the databases of the etcd members by member ID.
	Databases map[uint64]model.Fact[Database]
	Backup    Backup
	Expiries  []Expiry
	Plan      model.Fact[Plan]

	// failed has a finding, and failedNames the name, of each server that setFailedAside has removed from the other facts.
	failed      []Finding
	failedNames []string
}

// Admission contains the messages of admission.
type Admission struct{ Errors, Warnings []string }

// Settings is one object with settings of RKE2.
type Settings struct {
	// Object is the kind and the name.
	Object string
	// Added is what admission finds with the target, and not with the current version.
	Added model.Fact[Admission]
}

// Host is a node before and after the upgrade.
type Host struct {
	// Name is that of the Node.
	Name          string
	Before, After release.Node
	// IsUpToDate is true if the host is known to have all changes of its spec.
	IsUpToDate bool
	// Unread says for each missing fact why the fact is missing.
	Unread map[string]string
}

// OnHost is the Field of an item that a Node reports, and that its spec does not have.
const OnHost = "on the host"

// APIServer is one source of the metrics.
type APIServer struct {
	// Name is "Machine NAME" or "Node NAME", or describes the endpoint.
	Name string
	// Endpoint is true if the request went to the control-plane endpoint, and so to any API server.
	Endpoint bool
	Usage    model.Fact[Usage]
}

// Usage is what one API server has recorded since its start.
type Usage struct {
	// Uptime is measured with the clock of the API server.
	Uptime time.Duration
	// Deprecated are the deprecated APIs that were called.
	Deprecated []API
	// DisablesMetrics is true if the API server omits some metric.
	DisablesMetrics bool
}

// API is a deprecated API.
type API struct {
	// Name is as in "flowcontrol.apiserver.k8s.io/v1beta3 flowschemas".
	Name string
	// RemovedIn is a minor version such as 1.32, empty if no removal is planned.
	RemovedIn string
}

// Drain is whether the upgrade drains a Node.
type Drain int

// The values of Drain.
const (
	NoDrain Drain = iota
	Drained
	// DrainedIfReplaced is for a worker that Cluster API may change in place.
	DrainedIfReplaced
	// DrainUnknown is for a server whose steps are unknown.
	DrainUnknown
)

// Hold is a pod that Kubernetes does not evict.
type Hold struct {
	Namespace, Pod, Node string
	// Why names the budgets, and Unblock is the advice.
	Why, Unblock string
	Drain        Drain
	// Limit is the time after which the drain ends without the eviction, zero for none.
	Limit time.Duration
}

// TaskPod is the pod through which a host gets a change in place.
type TaskPod struct {
	Node  string
	Trial model.Fact[Trial]
}

// Trial is the result of the dry run of a TaskPod.
type Trial struct {
	// Refusal is why the API server or the kubelet would refuse the pod, empty for none.
	Refusal string
	// Fatal are the fields that admission changes so that the pod can't work, and Doubtful those with an unknown effect.
	Fatal, Doubtful []string
}

// Database contains the sizes of an etcd member in bytes.
type Database struct {
	// Size is the size of the file, and InUse the part without free pages.
	Size, InUse int64
	// Quota is negative if there is none.
	Quota int64
}

// Backup describes the snapshots of a cluster.
type Backup struct {
	HasBucket bool
	// OnHost is true if the snapshots are on the disk of the only server.
	OnHost bool
	// TakenAt contains the time of each snapshot that is known to exist.
	TakenAt []time.Time
	// Incomplete is why TakenAt may lack snapshots, or contain snapshots that are gone.
	Incomplete string
}

// Expiry is the end of a certificate.
type Expiry struct {
	// Subject names the certificate.
	Subject string
	// Machine is the name of the server, empty for any other certificate.
	Machine string
	// CA is true for a CA, which nothing renews.
	CA bool
	// Worker is true for a worker, which the upgrade of the servers does not renew.
	Worker bool
	// RenewalLacks names the fields without which Drover does not renew the certificates of a worker, empty for none.
	RenewalLacks string
	At           model.Fact[time.Time]
}

// Plan is the end of the forecast for the upgrade.
type Plan struct {
	// Paused is what pauses the control plane.
	Paused []string
	// Waits do not end without an operator.
	Waits []model.Wait
	// Gates are the present waits and problems whose end the forecast assumes.
	Gates []model.Wait
	// ClosedWindow is the next maintenance window, nil if the rollout needs none or one is open.
	ClosedWindow *model.ClosedWindow
	// Wave is the wave of the rollout, nil for none.
	Wave *int64
	// Settled is true if the control plane matches the spec in the end.
	Settled bool
	// Replaced and InPlace are numbers of servers.
	Replaced, InPlace int
	// LosesHosts is true if each server that changes gets a new host, also if a wait comes first.
	LosesHosts bool
	// Doubt is why the forecast may lack a wait, empty for no doubt.
	Doubt string
}
