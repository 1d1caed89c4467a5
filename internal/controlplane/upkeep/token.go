package upkeep

import (
	"context"
	"errors"

	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
)

// token reports a replaced token that a tool has written back, before a new server needs the token. An operation may
// be just replacing the token.
func (u *Upkeep) token(ctx context.Context, s *scope.Scope) error {
	if s.Operation != nil || !record.HasPreviousTokens(s.ControlPlane) {
		return nil
	}
	token, err := secrets.LookupToken(ctx, u.Client, s.ClusterKey())
	if err != nil {
		return err
	}
	if problem := secrets.PreviousTokenProblem(s.ControlPlane, s.Cluster.Name, token); problem != "" {
		return errors.New(problem)
	}
	return nil
}
