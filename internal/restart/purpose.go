package restart

import (
	"context"
	"errors"
	"fmt"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

// This file says which states each purpose of a restart leads to, and what the restart leaves on the Machine.

// IsDue reports whether a server has to restart for the current round of a rotation.
func IsDue(s *scope.Scope, m *clusterv1.Machine) bool {
	return s.Operation.Rotating().IsDue(m.Name, m.Annotations[controlplanev1.RotatedAnnotation])
}

// States returns the states of a server before and after its next change. If a rotation is due, the change is only the
// restart, and the states do not depend on the spec.
func States(s *scope.Scope, m *clusterv1.Machine, now time.Time) (from, to desired.State) {
	if !IsDue(s, m) {
		from, to = desired.ChangeStates(s.ControlPlane, s.Cluster, m, s.Configs[m.Name])
		to.Restart.Certificates = desired.IsRenewalDue(s.ControlPlane, m, s.Configs[m.Name], now)
		return from, to
	}
	r := s.Operation.Rotating()
	restart := desired.Restart{Mark: r.Mark(), Certificates: r.What == model.Certificates}
	switch {
	case r.Call() == model.ReplaceKey:
		restart.Keys = hostchange.KeysRestart
	case r.What == model.EncryptionKeys:
		restart.Keys = hostchange.KeysReload
	case r.What == model.Token:
		restart.TokenHash = r.ToToken
	}
	return desired.State{Version: m.Spec.Version}, desired.State{Version: m.Spec.Version, Restart: restart}
}

// Request returns the restart that is asked for now with a purpose. The result is zero if nothing asks, and for a change
// and a rotation, which States describes.
func Request(s *scope.Scope, p model.RestartPurpose) desired.Restart {
	if op := s.Operation; p == model.ForRestore && op.RestoresOnHost() {
		return desired.Restart{Restore: op.Name, Snapshot: op.Record.HostPath}
	}
	if p == model.ForReboot {
		return desired.Restart{Reboot: desired.RebootRequest(s.ControlPlane)}
	}
	return desired.Restart{Certificates: p == model.ForRenewal}
}

// StatesFor returns the states before and after a restart that leaves the configuration as it is. Only a restore may
// name another release than that of the Machine.
func (s *Subject) StatesFor(restart desired.Restart, release string) (from, to desired.State) {
	from = desired.State{Version: release}
	if restart.Restore != "" && release != s.Machine.Spec.Version {
		from, _ = desired.ServerStates(s.ControlPlane, s.Machine, s.Config)
	}
	to = from
	to.Version = release
	to.Restart = restart
	return from, to
}

// IsRequestedReboot reports whether a reboot is still the one to carry out. If another tool has rebooted the host since
// the preparation, a new preparation finds the reboot needless, and saves the drain.
func (r ChangeRecord) IsRequestedReboot(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine) bool {
	if r.Restart.Reboot != desired.RebootRequest(cp) || desired.RebootAt(cp, m).IsZero() {
		return false
	}
	return r.Step == model.StepSwitch || (r.BootID == bootID(m) && r.HealthTimeoutSeconds == healthTimeoutSeconds(cp))
}

// bootID returns what Cluster API has copied from the Node, empty if unknown.
func bootID(m *clusterv1.Machine) string {
	if info := m.Status.NodeInfo; info != nil {
		return info.BootID
	}
	return ""
}

// restartTask renders the Prepare of a rotation or a restore again. The error is a Refused if the user has to correct a Secret.
func (c *Changer) restartTask(ctx context.Context, s *Subject, r ChangeRecord) (task nodetask.Task, err error) {
	task = s.task(r, nodetask.Prepare)
	task.HealthTimeout = time.Duration(r.HealthTimeoutSeconds) * time.Second
	from, to := s.StatesFor(r.Restart, r.Version)
	task.Change, err = c.render(ctx, s, from, to)
	if fault, ok := errors.AsType[*bootstrapdata.Wait](err); ok {
		err = nodetask.Refused{Reason: fault.Message}
	}
	return task, err
}

// mark notes on the Machine what the restart has done. at is the time of the restart.
func (r ChangeRecord) mark(m *clusterv1.Machine, at time.Time) {
	// After a failure, a healthy API server may still use the previous keys, and the next round would make Secrets unreadable.
	if r.Purpose() == model.ForRotation && r.State == model.ChangeSucceeded {
		m.Annotations[controlplanev1.RotatedAnnotation] = r.Restart.Mark
	}
	if r.Purpose() == model.ForReboot && r.State == model.ChangeSucceeded {
		m.Annotations[controlplanev1.RebootedAfterAnnotation] = r.Restart.Reboot
	}
	// Only a worker has this annotation, and gets new certificates at each start.
	delete(m.Annotations, controlplanev1.WorkerCertificatesExpiryAnnotation)
	if r.Restart.Certificates {
		m.Annotations[controlplanev1.CertificatesRenewedAtAnnotation] = at.UTC().Format(time.RFC3339)
	}
}

// forgetExpiry removes the expiry of the previous certificates from the RKE2Config. Upkeep records the new expiry.
func (c *Changer) forgetExpiry(ctx context.Context, s *Subject) error {
	if s.Config == nil || s.Config.Annotations[clusterv1.MachineCertificatesExpiryDateAnnotation] == "" {
		return nil
	}
	updated := s.Config.DeepCopy()
	delete(updated.Annotations, clusterv1.MachineCertificatesExpiryDateAnnotation)
	if err := c.Client.Patch(ctx, updated, client.MergeFrom(s.Config)); err != nil {
		return fmt.Errorf("failed to patch RKE2Config %s: %w", updated.Name, err)
	}
	s.Config = updated
	return nil
}
