package rotation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/connect"
)

// Caller changes the data that all servers share, through RKE2's supervisor. No result contains a secret.
type Caller struct {
	// Client writes Secrets of the management cluster. Check and State do not need Client.
	Client client.Client
	// Live reads the management cluster without a cache.
	Live      client.Reader
	Connector *connect.Connector
	// Now returns the time of facts.
	Now func() time.Time
}

// Plan is how a cluster can rotate.
type Plan struct {
	// Calls contains the call of each round, and is empty unless Possible is true.
	Calls []model.Call
	// Keys is the value for record.Rotation.Keys.
	Keys string
	// Possible and Refusal are those of model.Rotation.
	Possible model.Fact[bool]
	Refusal  string
}

// Check returns the Plan for a rotation that has not started. Check only reads.
func (c Caller) Check(ctx context.Context, s *scope.Scope, what model.RotationSubject) Plan {
	switch what {
	case model.Certificates:
		return c.checkWorkerToken(ctx, s)
	case model.EncryptionKeys:
		return c.checkKeys(ctx, s)
	case model.Token:
		return c.checkToken(ctx, s)
	default:
		return c.refusedPlan(fmt.Sprintf("Drover can't rotate %.64q", what))
	}
}

func (c Caller) planOf(calls ...model.Call) Plan {
	return Plan{Calls: calls, Possible: model.Known(true, c.Now())}
}

func (c Caller) blockedPlan(why string) Plan {
	return Plan{Possible: model.Fact[bool]{Known: true, Reason: why, At: c.Now()}}
}

func (c Caller) refusedPlan(why string) Plan {
	p := c.blockedPlan(why)
	p.Refusal = why
	return p
}

func (c Caller) unknownPlan(err error) Plan {
	return Plan{Possible: model.Unknown[bool](err.Error(), c.Now())}
}

// Begin completes a new record that has What and Calls, before the record is saved for the first time.
func (c Caller) Begin(ctx context.Context, s *scope.Scope, r *record.Rotation) error {
	switch r.What {
	case model.Token:
		return c.keepTokens(ctx, s, r)
	case model.EncryptionKeys:
		p := c.checkKeys(ctx, s)
		if !p.Possible.Value {
			return fmt.Errorf("failed to begin the rotation: %s", p.Possible.Reason)
		}
		if !slices.Equal(p.Calls, r.Calls) {
			return errors.New("failed to begin the rotation: the encryption keys have changed since the observation")
		}
		r.Keys = p.Keys
		return nil
	default:
		return nil
	}
}

// State returns how far the call of the current round is. The message is the cause of CallFailed and CallUnknown, and
// the way out of a CallRunning that does not end. For halfDone, see model.CallAttempt. State only reads.
func (c Caller) State(ctx context.Context, s *scope.Scope, r *record.Rotation) (state model.CallState, message string, halfDone bool) {
	switch r.Call() {
	case model.NoCall:
		return model.CallDone, "", false
	case model.ReplaceToken:
		if r.Attempt.Answered {
			return model.CallDone, "", false
		}
		state, message = withoutEffect(r.Attempt)
		return state, message, false
	default:
		v := c.judgeKeys(ctx, s, r, r.Attempt)
		return v.state, v.message, v.halfDone
	}
}

// withoutEffect returns the state of a call that can be made.
func withoutEffect(last record.Attempt) (model.CallState, string) {
	switch {
	case last.Number == 0 && last.Machine == "":
		return model.CallDue, ""
	case last.Failure != "":
		return model.CallFailed, last.Failure
	case last.Answered:
		return model.CallFailed, "RKE2 has stopped before the end of the work"
	default:
		return model.CallFailed, "Drover has not recorded an answer"
	}
}

// Call makes the call of the current round on a server. A call with a failure may still have an effect: ask State.
func (c Caller) Call(ctx context.Context, s *scope.Scope, r *record.Rotation, machine string) (answered bool, failure string) {
	ctx, cancel := context.WithTimeout(ctx, workload.TimeoutsOf(ctx).Total())
	defer cancel()
	var err error
	switch r.Call() {
	case model.NoCall:
	case model.ReplaceToken:
		err = c.replaceToken(ctx, s, r, machine)
	default:
		err = c.changeKeys(ctx, s, r, machine)
	}
	if err != nil {
		return false, err.Error()
	}
	return true, ""
}

// Finish makes the management cluster follow a call that is done, before the step Restart is saved. Finish is idempotent.
func (c Caller) Finish(ctx context.Context, s *scope.Scope, r *record.Rotation) error {
	if r.Call() != model.ReplaceToken {
		return nil
	}
	return c.publishToken(ctx, s, r)
}
