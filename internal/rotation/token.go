package rotation

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/workload/connect"
	"github.com/drover-project/drover/internal/workload/nodetask"
	"github.com/drover-project/drover/internal/workload/supervisor"
)

// checkToken asks one supervisor whether the token of the Secret is that of the cluster.
func (c Caller) checkToken(ctx context.Context, s *scope.Scope) Plan {
	name := secrets.Names(s.Cluster.Name).Token
	if why := refusedByRelease(s, version.Version.RotatesToken, "can't rotate the token"); why != "" {
		return c.refusedPlan(why)
	}
	immutable, err := secrets.TokenIsImmutable(ctx, c.Live, s.ClusterKey())
	if err != nil {
		return c.unknownPlan(err)
	}
	if immutable {
		return c.blockedPlan(fmt.Sprintf("Secret %s is immutable, so Drover can't store a new token: %s", name, makeMutable))
	}
	_, err = askFirst(ctx, c, s, s.Names(), supervisor.Client.KeyNames)
	if err != nil {
		return c.unansweredPlan(s, err)
	}
	return c.planOf(model.ReplaceToken)
}

// unansweredPlan is the Plan after a failed request that needs the token. No wait helps against a wrong token.
func (c Caller) unansweredPlan(s *scope.Scope, err error) Plan {
	if !supervisor.RefusesToken(err) {
		return c.unknownPlan(err)
	}
	return c.blockedPlan(fmt.Sprintf("RKE2 refuses the token in Secret %s: write the content of server/token in RKE2's data directory to the key %s",
		secrets.Names(s.Cluster.Name).Token, secrets.ValueKey))
}

func (c Caller) checkWorkerToken(ctx context.Context, s *scope.Scope) Plan {
	var refused nodetask.Refused
	if _, err := checkedWorkerToken(ctx, c.Live, c.Connector, s); errors.As(err, &refused) {
		return c.blockedPlan(refused.Reason)
	}
	return c.planOf(model.NoCall)
}

// checkedWorkerToken keeps a wrong token from workers, which lose their client certificates and then need the token. Only
// a refusal counts, so that certificates can be rotated without access to the supervisors.
func checkedWorkerToken(ctx context.Context, r client.Reader, connector *connect.Connector, s *scope.Scope) (string, error) {
	token, secret, err := workerToken(ctx, r, s)
	if servers := s.Names(); err == nil && len(servers) > 0 {
		server, err := connector.Supervisor(ctx, s, servers[0])
		if err == nil && supervisor.RefusesToken(server.TryAsWorker(ctx, token)) {
			return "", nodetask.Refused{Reason: fmt.Sprintf("RKE2 refuses the token in Secret %s, which workers need for new certificates: "+
				"write the content of server/agent-token in RKE2's data directory to the key %s", secret, secrets.ValueKey)}
		}
	}
	return token, err
}

// workerToken returns the token with which new workers join, and the name of its Secret.
func workerToken(ctx context.Context, r client.Reader, s *scope.Scope) (token, secret string, err error) {
	names := secrets.Names(s.Cluster.Name)
	if desired.Adopted(s.ControlPlane) {
		token, err = secrets.LookupToken(ctx, r, s.ClusterKey())
		return token, names.Token, err
	}
	token, err = secrets.LookupAgentToken(ctx, r, s.ClusterKey())
	return token, names.AgentToken, err
}

// askFirst asks the supervisors of the Machines in order, and returns the first answer or the first error.
func askFirst[T any](ctx context.Context, c Caller, s *scope.Scope, machines []string, ask func(supervisor.Client, context.Context) (T, error)) (T, error) {
	var none T
	problem := errors.New("the control plane has no server with a Node")
	for i, machine := range machines {
		server, err := c.Connector.Supervisor(ctx, s, machine)
		if err != nil {
			return none, err
		}
		value, err := ask(server, ctx)
		if err == nil {
			return value, nil
		}
		if i == 0 {
			problem = fmt.Errorf("failed to ask RKE2 on Machine %s: %w", machine, err)
		}
	}
	return none, problem
}

// keepTokens stores the current token and a new one, so that the record needs only their hashes.
func (c Caller) keepTokens(ctx context.Context, s *scope.Scope, r *record.Rotation) error {
	if r.ToToken != "" {
		return nil
	}
	from, err := secrets.LookupToken(ctx, c.Live, s.ClusterKey())
	if err != nil {
		return err
	}
	if _, err := secrets.Password(from); err != nil {
		return err
	}
	to := secrets.NewToken()
	for _, token := range []string{from, to} {
		if err := secrets.KeepToken(ctx, c.Client, c.Live, s.ClusterKey(), secrets.TokenHash(token), token); err != nil {
			return err
		}
	}
	r.FromToken = secrets.TokenHash(from)
	r.ToToken = secrets.TokenHash(to)
	return nil
}

// keptToken returns the token with a hash, and no other token that the Secret may contain by now.
func keptToken(ctx context.Context, r client.Reader, s *scope.Scope, hash string) (string, error) {
	token, _, err := secrets.LookupKeptToken(ctx, r, s.Cluster.Namespace, hash)
	if err == nil && secrets.TokenHash(token) != hash {
		key := client.ObjectKey{Namespace: s.Cluster.Namespace, Name: secrets.KeptToken(hash)}
		return "", &secrets.ContentError{Secret: key, Problem: "the token has changed; write the previous value to the Secret again"}
	}
	return token, err
}

// replaceToken can be repeated on any server. Status 200 proves that the datastore has exactly one entry, which the new
// token opens.
func (c Caller) replaceToken(ctx context.Context, s *scope.Scope, r *record.Rotation, machine string) error {
	from, err := keptToken(ctx, c.Live, s, r.FromToken)
	if err != nil {
		return err
	}
	to, err := keptToken(ctx, c.Live, s, r.ToToken)
	if err != nil {
		return err
	}
	server, err := c.Connector.Supervisor(ctx, s, machine)
	if err != nil {
		return err
	}
	server.Tokens = []string{from, to}
	err = server.SetToken(ctx, to)
	if !supervisor.HasStatus(err, http.StatusInternalServerError) || r.Attempt.Number < len(s.Machines) {
		return err
	}
	// A server that has failed after writing the new token to its disk no longer knows the token of the datastore, and
	// fails in every attempt. Setting the previous token first repairs that. This is the last resort, because an
	// attempt on another server needs no repair.
	if err := server.SetToken(ctx, from); err != nil {
		return err
	}
	return server.SetToken(ctx, to)
}

// publishToken gives the new token to future nodes.
func (c Caller) publishToken(ctx context.Context, s *scope.Scope, r *record.Rotation) error {
	to, err := keptToken(ctx, c.Live, s, r.ToToken)
	if err != nil {
		return err
	}
	return secrets.SetToken(ctx, c.Client, c.Live, s.ClusterKey(), to, desired.Controller(s.ControlPlane))
}
