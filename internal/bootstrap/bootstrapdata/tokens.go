package bootstrapdata

import (
	"context"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/render"
)

// tokens sets the join tokens of the machine. The token of a worker does not allow servers to join. Adopted clusters
// never get a second token, because all servers must agree.
func (r *Renderer) tokens(ctx context.Context, t *Target, controlPlane *controlplanev1.RKE2ControlPlane, in *render.Input) error {
	server, err := r.token(ctx, t, t.identity.Token, secrets.LookupToken)
	if err != nil {
		return err
	}
	agent := server
	ours := !desired.Adopted(controlPlane)
	if ours {
		if agent, err = r.token(ctx, t, t.identity.AgentToken, secrets.LookupAgentToken); err != nil {
			return err
		}
	}
	if in.Role != render.Worker && ours {
		in.AgentToken = agent
	}
	if in.Role == render.FirstServer {
		in.Token = server
		return nil
	}
	ca, err := secrets.LookupCA(ctx, r.Reader, t.ClusterKey(), secrets.ServerCA)
	if err != nil {
		return err
	}
	// In an adopted cluster, the CA file on the servers is known to be identical to the Secret only if the Secret has
	// the canonical format.
	pin := ours
	if !ours {
		if pin, err = secrets.HasCanonicalServerCA(ctx, r.Reader, t.ClusterKey()); err != nil {
			return err
		}
	}
	switch {
	case in.Role == render.Worker && pin:
		in.Token, err = secrets.Pinned(agent, secrets.AgentUser, ca.Cert)
	case pin:
		in.Token, err = secrets.Pinned(server, secrets.ServerUser, ca.Cert)
	default:
		in.Token = agent
	}
	if err != nil {
		w := WaitFor(bootstrapv1.DataSecretNotAvailableReason, "%v", err)
		w.Certificates = true
		return w
	}
	return nil
}

// checkToken returns a Wait if Git or Vault has written a replaced token to the Secret again. The token of a restored
// server is that of its data.
func checkToken(t *Target, controlPlane *controlplanev1.RKE2ControlPlane, in *render.Input) error {
	hasOwnToken := !t.IsServer() && !desired.Adopted(controlPlane)
	if in.Restore != "" || hasOwnToken {
		return nil
	}
	if problem := secrets.PreviousTokenProblem(controlPlane, t.Cluster.Name, in.Token); problem != "" {
		return WaitFor(bootstrapv1.DataSecretNotAvailableReason, "%s", problem).LookAgain()
	}
	return nil
}
