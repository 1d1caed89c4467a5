// Package upkeep maintains the objects around a control plane whose changes are
// harmless: CAs, tokens, the kubeconfig, owner references,
// labels, annotations and timeouts.
//
// Upkeep is independent of the order of a rollout. Every step can run at any
// time, in any order and repeatedly. A failed step does not stop the other
// steps. The result contains all failures.
package upkeep

import (
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
)

// Nodes provides clients of a workload cluster. The Monitor is an implementation.
type Nodes interface {
	// GetUncachedClient returns a client without a cache, or an error if there is no
	// connection.
	GetUncachedClient(ctx context.Context, cluster client.ObjectKey) (client.Client, error)
}

// Upkeep runs the steps. An Upkeep is safe for concurrent use.
type Upkeep struct {
	// Client reads the management cluster, possibly from a cache, and writes to the
	// management cluster. Client must also return Secrets without the cluster
	// label.
	Client client.Client
	// Live reads the management cluster without a cache. The creation of Secrets
	// depends on Live only.
	Live client.Reader
	// Nodes connects to the workload cluster.
	Nodes Nodes
	// Servers provides information from the servers. Nil disables the corresponding
	// step.
	Servers Servers
	// Workers provides information from the workers. Nil disables the corresponding step.
	Workers Workers
	// CrossNamespaceReferences are the other namespaces in which specs may reference Secrets.
	CrossNamespaceReferences crossnamespace.Allowed
	// CAs provides etcd's CAs from the servers. Nil
	// disables the corresponding step.
	CAs CAs
	// Kubeconfigs tries a kubeconfig before the kubeconfig is written. Nil means that none is tried.
	Kubeconfigs Kubeconfigs
	// NodesChanged is called after Nodes of a cluster were annotated, which no watch
	// reports. NodesChanged may be nil.
	NodesChanged func(ctx context.Context, cluster client.ObjectKey)
	// Now is the clock.
	Now func() time.Time

	// expiries schedules the reads of certificates by Machine.
	expiries schedule
	// addressReads schedules the reads of Nodes' addresses by Machine.
	addressReads schedule
	// lockOutTries schedules the attempts with the kubeconfig of an unreachable cluster, by Cluster.
	lockOutTries schedule
	// workerReads schedules the reads of workers' certificates.
	workerReads workerReads
	// withoutReboot knows the control planes that were seen without spec.rollout.rebootAfter.
	withoutReboot schedule
}

// Problem is a step that failed.
type Problem struct {
	// Step describes the step, as in "update the kubeconfig".
	Step string
	// Err is the cause.
	Err error
}

// Error implements error.
func (p Problem) Error() string { return fmt.Sprintf("failed to %s: %v", p.Step, p.Err) }

// Unwrap returns the cause.
func (p Problem) Unwrap() error { return p.Err }

type step struct {
	// does completes the sentence "failed to …", and is the label of the step in
	// metrics.
	does string
	// always means that the step also runs while the control plane is being
	// deleted.
	always bool
	// changesCluster means that the step writes the spec to the workload cluster, which a backup may have outdated.
	changesCluster bool
	run            func(*Upkeep, context.Context, *scope.Scope) error
}

// steps returns the steps in the order that is best for the first run: the
// CAs sign the kubeconfig.
func steps() []step {
	return []step{
		{does: "restore the records of the control plane", run: (*Upkeep).records},
		{does: "adopt the Machines and Secrets of a backup", run: (*Upkeep).adopt},
		{does: "record which hosts count as rebooted", run: (*Upkeep).assumedReboots},
		{does: "create the CAs and join tokens", run: (*Upkeep).identity},
		{does: "read the CAs of etcd from the servers", run: (*Upkeep).provideEtcdAccess},
		{does: "update the kubeconfig", run: (*Upkeep).kubeconfig},
		{does: "confirm the token", run: (*Upkeep).token},
		{does: "set the owners of Secrets", run: (*Upkeep).secretOwners},
		{does: "set the owner of the infrastructure template", run: (*Upkeep).templateOwner},
		{does: "remove the record of a finished remediation", run: (*Upkeep).remediationFinished},
		{does: "update Machines", run: (*Upkeep).machines},
		{does: "record the addresses of Nodes", run: (*Upkeep).nodeAddresses},
		{does: "record the infrastructure template of Machines", run: (*Upkeep).templateRecords},
		{does: "record the deletion of Machines", run: (*Upkeep).deletions},
		{does: "update the timeouts of Machines that are being deleted", always: true, run: (*Upkeep).timeouts},
		{does: "update the metadata of infrastructure machines", run: (*Upkeep).infrastructure},
		{does: "update the metadata of RKE2Configs", run: (*Upkeep).configs},
		{does: "update the annotations of Nodes", changesCluster: true, run: (*Upkeep).nodes},
		{does: "record when the servers' certificates expire", run: (*Upkeep).certificates},
		{does: "update the settings of etcd snapshots", changesCluster: true, run: (*Upkeep).snapshots},
		{does: "record when the workers' certificates expire", run: (*Upkeep).workerCertificates},
	}
}

// Run runs all steps and returns the failed steps. A missing or invalid Secret
// is not a failed step, because the Observation reports the Secret. Run stops if
// the control plane or its Cluster is paused.
func (u *Upkeep) Run(ctx context.Context, s *scope.Scope) []Problem {
	deleting := !s.ControlPlane.DeletionTimestamp.IsZero() || !s.Cluster.DeletionTimestamp.IsZero()
	var problems []Problem
	for _, step := range steps() {
		if (deleting && !step.always) || (step.changesCluster && s.IsFromBackup()) {
			continue
		}
		paused, err := s.PausedMeanwhile(ctx, u.Client)
		if paused || apierrors.IsNotFound(err) {
			return problems
		}
		if err == nil {
			err = withoutExpected(step.run(u, ctx, s))
		}
		if err != nil {
			problems = append(problems, Problem{Step: step.does, Err: err})
		}
	}
	return problems
}

// withoutExpected removes errors that need no report. The Observation reports
// invalid Secrets. After a conflict, the watch of the changed object triggers
// the next upkeep.
func withoutExpected(err error) error {
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		var kept []error
		for _, e := range joined.Unwrap() {
			kept = append(kept, withoutExpected(e))
		}
		return errors.Join(kept...)
	}
	if errors.As(err, new(*secrets.ContentError)) || apierrors.IsConflict(err) {
		return nil
	}
	return err
}

// each calls do for every name and joins the errors, each with kind and name of
// the object.
func each(names []string, what string, do func(name string) error) error {
	var errs []error
	for _, name := range names {
		if err := do(name); err != nil {
			errs = append(errs, fmt.Errorf("%s %s: %w", what, name, err))
		}
	}
	return errors.Join(errs...)
}
