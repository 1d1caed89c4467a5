package bootstrapdata

import (
	"context"
	"errors"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/version"
)

// Restart returns the change that restarts a node as it is. The spec and its references are not read. node may be nil.
// The errors are those of Change.
func (r *Renderer) Restart(ctx context.Context, t *Target, node *corev1.Node, restart desired.Restart) (hostchange.Change, error) {
	release, err := version.Parse(t.Machine.Spec.Version)
	if err != nil && !t.IsServer() && node != nil {
		release, err = version.Parse(node.Status.NodeInfo.KubeletVersion) // an air-gapped worker may name no release
	}
	if err != nil {
		return hostchange.Change{}, WaitFor(bootstrapv1.DataSecretNotAvailableReason, "spec.version of Machine %s: %v", t.Machine.Name, err)
	}
	if node != nil {
		// Another tool may have upgraded the host.
		if runs, other := version.OfKubernetes(desired.OtherVersion(t.Machine, node.Status.NodeInfo.KubeletVersion)); other {
			release = runs
		}
	}
	in := render.Input{Role: render.JoiningServer, Version: release}
	if !t.IsServer() {
		in.Role = render.Worker
		restart.Certificates = false // an agent requests new certificates at each start, and needs no token for that
	}
	var known bool
	if in.Config.AgentConfig.DataDir, known = dataDir(t.Config, node); !known {
		return hostchange.Change{}, WaitFor(bootstrapv1.DataSecretNotAvailableReason,
			"the data directory of RKE2 is unknown, because no RKE2Config names the directory and the Node has no annotation rke2.io/node-args: restart RKE2 on the host, or delete the Machine")
	}
	change := render.Restart(in)
	change.Purpose = restart.Purpose(true)
	return r.withRestart(ctx, t, change, restart)
}

// withRestart adds what the restart does beside the change. The age of a reboot's request is left to the caller.
func (r *Renderer) withRestart(ctx context.Context, t *Target, change hostchange.Change, restart desired.Restart) (_ hostchange.Change, err error) {
	change.Request = restart.Reboot
	if change.Purpose != model.ForRestore {
		change.Rotation, err = r.rotation(ctx, t, restart)
		return change, err
	}
	rec, err := record.Restores.Lookup(ctx, r.Reader, client.ObjectKey{Namespace: t.Machine.Namespace, Name: restart.Restore})
	if err != nil {
		return change, err
	}
	if rec == nil || !rec.InProgress() || rec.HostPath != restart.Snapshot {
		return change, WaitFor(bootstrapv1.DataSecretNotAvailableReason, "the record of restore %s no longer names the data", restart.Restore)
	}
	change.Snapshot = restart.Snapshot
	change.Rotation.Token, err = secrets.Password(rec.Identity.Token)
	return change, err
}

// dataDir returns the data directory of a running node, empty for the default. Only the host knows the value of an expression.
func dataDir(config *bootstrapv1.RKE2Config, node *corev1.Node) (dir string, known bool) {
	if config != nil {
		dir = config.Spec.AgentConfig.DataDir
		if !strings.Contains(dir, "{{") && !strings.Contains(dir, "{%") {
			return dir, true
		}
	}
	if node == nil {
		return "", false
	}
	return render.DataDirOf(node.Annotations)
}

func (r *Renderer) rotation(ctx context.Context, t *Target, restart desired.Restart) (hostchange.Rotation, error) {
	rotation := hostchange.Rotation{Certificates: restart.Certificates, Keys: restart.Keys}
	if restart.TokenHash == "" {
		return rotation, nil
	}
	token, _, err := secrets.LookupKeptToken(ctx, r.Reader, t.Machine.Namespace, restart.TokenHash)
	if _, ok := errors.AsType[*secrets.ContentError](err); ok {
		return rotation, WaitFor(bootstrapv1.DataSecretNotAvailableReason, "the new token is not available: %v", err)
	}
	if err != nil {
		return rotation, err
	}
	// With another token than the datastore's, the server would never start again.
	if secrets.TokenHash(token) != restart.TokenHash {
		return rotation, WaitFor(bootstrapv1.DataSecretNotAvailableReason, "Secret %s no longer contains the new token: restore the Secret", secrets.KeptToken(restart.TokenHash))
	}
	rotation.Token, err = secrets.Password(token)
	return rotation, err
}
