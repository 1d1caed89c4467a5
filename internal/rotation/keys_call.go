package rotation

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/supervisor"
)

// passFailed is the reason of the Event with which RKE2 ends a pass over all Secrets at the first Secret that RKE2
// can't write. A pass has at most one such Event (k3s: updateSecrets in pkg/server/handlers).
const passFailed = "SecretsUpdateError"

// keyVerdict is the state of a call for keys, and what the next attempt has to do.
type keyVerdict struct {
	state   model.CallState
	message string
	view    keyView
	// halfDone is true if the deletion of the called Machine lets the rotation go on.
	halfDone bool
	// unsaved is the Machine that has done the work, but has not written the result to the datastore.
	unsaved string
	// ended is the Node that still shows a pass over all Secrets which has ended.
	ended *corev1.Node
}

func unknownKeys(format string, args ...any) keyVerdict {
	return keyVerdict{state: model.CallUnknown, message: fmt.Sprintf(format, args...)}
}

// judgeKeys is the only function that decides whether a call for keys is safe. last is the previous attempt.
func (c Caller) judgeKeys(ctx context.Context, s *scope.Scope, r *record.Rotation, last record.Attempt) keyVerdict {
	call, known := keyCalls[r.Call()]
	if !known {
		return unknownKeys("this release of Drover does not know the call %.32q", r.Call())
	}
	isResult := func(k supervisor.KeyState) bool { return isResultOf(r, k) }
	v, err := c.viewKeys(ctx, s, isResult)
	if err != nil {
		return unknownKeys("%v", err)
	}
	if isResult(v.stored.State) {
		return keyVerdict{state: model.CallDone}
	}
	if !slices.Contains(call.before, v.stored.State.Stage()) {
		return unknownKeys("the encryption keys were changed outside of this rotation, and are in the stage %.32q: "+
			"continue with rke2 secrets-encrypt until the stage is %s, or restore a snapshot", v.stored.State.Stage(), call.after)
	}
	differing := v.differing(slices.Concat(v.servers, v.strangers))
	var verdict keyVerdict
	switch at := slices.IndexFunc(differing, func(k keyServer) bool { return k.state.Stage() == supervisor.StageReencrypting }); {
	case len(differing) == 0:
		verdict = c.judgeUnchanged(ctx, s, r, v, last)
	case at >= 0 && differing[at].machine != "":
		verdict = c.judgePass(ctx, s, r, v, differing[at])
		if verdict.ended != nil && len(differing) > 1 {
			return unknownKeys("%s", v.disagreement(slices.Delete(differing, at, at+1)[0]))
		}
	case len(differing) == 1 && differing[0].machine != "" && isResult(differing[0].state):
		verdict = c.judgeUnsaved(ctx, s, r, v, differing[0])
	default:
		return unknownKeys("%s", v.disagreement(differing[0]))
	}
	verdict.view = v
	return verdict
}

// isResultOf reports whether a state follows from the call of the round. Only ReplaceKey can begin and end in the same stage.
func isResultOf(r *record.Rotation, k supervisor.KeyState) bool {
	return k.Stage() == keyCalls[r.Call()].after && (r.Call() != model.ReplaceKey || string(k) != r.Keys)
}

// wayOut returns what to do with a server whose key file is ahead of the datastore.
func wayOut(s *scope.Scope, r *record.Rotation) string {
	if r.Call() == model.ReplaceKey {
		return "only " + keyFile + " on that server has the new key, so keep a copy of the file, and restore a snapshot from before the rotation"
	}
	removeFiles := "the datastore has all keys that are in use, so remove " + keyFile + " and " + stageFile + " on that server and restart RKE2"
	if len(s.Machines) == 1 {
		return removeFiles + "; do not delete the only Machine, because no replacement could join"
	}
	return removeFiles + ", or delete the Machine"
}

// judgeUnchanged handles the case that all Nodes show the same keys as the datastore. A server may have written a new
// key file and then failed to update its Node, so judgeUnchanged also asks the server of the last attempt for its keys.
// RKE2 needs its API server for that response, so a response also shows that no earlier call hangs in the API server.
func (c Caller) judgeUnchanged(ctx context.Context, s *scope.Scope, r *record.Rotation, v keyView, last record.Attempt) keyVerdict {
	state, message := withoutEffect(last)
	// After any other call than ReplaceKey, the datastore has all keys that are in use.
	isGoneWithoutLoss := s.Machines[last.Machine] == nil && r.Call() != model.ReplaceKey
	if last.Machine == "" || isGoneWithoutLoss {
		return keyVerdict{state: state, message: message}
	}
	if s.Machines[last.Machine] == nil {
		return unknownKeys("Machine %s is gone, and may have had the only copy of a new key. If all Secrets can be read, "+
			"run rke2 secrets-encrypt rotate-keys on one server. Otherwise restore a snapshot from before the rotation", last.Machine)
	}
	names, err := askFirst(ctx, c, s, []string{last.Machine}, supervisor.Client.KeyNames)
	switch {
	case err != nil:
		return unknownKeys("%v", err)
	case !slices.Equal(names, v.stored.Names):
		out := unknownKeys("RKE2 on Machine %s has changed its keys and has not completed the call: %s", last.Machine, wayOut(s, r))
		out.halfDone = r.Call() != model.ReplaceKey && len(s.Machines) > 1
		return out
	}
	return keyVerdict{state: state, message: message}
}

// judgeUnsaved handles a server that shows the result of the call, which the datastore lacks. The stages repeat, so the
// keys have to prove that the server is ahead of the datastore, and not behind.
func (c Caller) judgeUnsaved(ctx context.Context, s *scope.Scope, r *record.Rotation, v keyView, k keyServer) keyVerdict {
	names, err := askFirst(ctx, c, s, []string{k.machine}, supervisor.Client.KeyNames)
	if err != nil {
		return unknownKeys("%v. If RKE2 does not start again: %s", err, wayOut(s, r))
	}
	if !isAhead(r.Call(), names, v.stored.Names) {
		return unknownKeys("%s", v.disagreement(k))
	}
	return keyVerdict{state: model.CallFailed, unsaved: k.machine, message: "the server has not written its new keys to the datastore"}
}

// isAhead reports whether the key names of a server, own, are the result of the call on the stored names. For example,
// with the stored keys [a b], AddKey gives [a b c], and UseKey gives [b a].
func isAhead(call model.Call, own, stored []string) bool {
	if len(own) == 0 || len(stored) == 0 {
		return false
	}
	kept, last := stored[:len(stored)-1], stored[len(stored)-1]
	switch call {
	case model.AddKey:
		return slices.Equal(own[:len(own)-1], stored)
	case model.UseKey:
		return own[0] == last && slices.Equal(own[1:], kept)
	case model.Reencrypt:
		return own[0] == stored[0]
	default:
		return !slices.Contains(stored, own[0])
	}
}

// judgePass handles a server that shows a pass over all Secrets.
func (c Caller) judgePass(ctx context.Context, s *scope.Scope, r *record.Rotation, v keyView, k keyServer) keyVerdict {
	if _, err := askFirst(ctx, c, s, []string{k.machine}, supervisor.Client.KeyNames); err != nil {
		return unknownKeys("%v. If RKE2 does not start again: %s", err, wayOut(s, r))
	}
	failures, err := passFailures(ctx, v.cluster, k.node.Name)
	if err != nil {
		return unknownKeys("%v", err)
	}
	again := "restart RKE2 on that server. If RKE2 does not start again: " + wayOut(s, r)
	if r.Call() == model.ReplaceKey {
		again = fmt.Sprintf("do not restart RKE2 on that server, which has the only copy of the new key. Delete the Events %s. "+
			"Set the annotation %s on the Nodes of all servers to start-HASH, where HASH is the SHA-256 of %s on that server. "+
			"Then run rke2 secrets-encrypt rotate-keys there", passFailed, supervisor.KeysAnnotation, keyFile)
	}
	if len(failures) == 0 {
		return keyVerdict{state: model.CallRunning, message: fmt.Sprintf(
			"If the log of rke2-server on Machine %s shows that the work has stopped, %s", k.machine, again)}
	}
	// The text of the Event can come from a webhook that quotes the Secret.
	message := fmt.Sprintf("the server %s could not write a Secret (see the Event %s in the namespace default of the workload cluster; "+
		"perhaps a Secret was deleted meanwhile)", k.machine, passFailed)
	if r.Call() != model.Reencrypt {
		return unknownKeys("%s. Remove the cause, and %s", message, again)
	}
	return keyVerdict{state: model.CallFailed, message: message, ended: k.node}
}

// passFailures returns the Events of failed passes on a Node. Each call deletes these Events first, so they belong to
// the last pass, and no clocks are compared.
func passFailures(ctx context.Context, cluster *workload.Cluster, node string) ([]corev1.Event, error) {
	ctx, cancel := workload.ForCalls(ctx, 1)
	defer cancel()
	list := &corev1.EventList{}
	if err := cluster.Client().List(ctx, list, client.InNamespace(metav1.NamespaceDefault), client.MatchingFields{"reason": passFailed}); err != nil {
		return nil, fmt.Errorf("failed to list the Events %s: %w", passFailed, err)
	}
	return slices.DeleteFunc(list.Items, func(e corev1.Event) bool { return e.InvolvedObject.Name != node }), nil
}

// changeKeys judges again, because the observation is some seconds old. A crash after any write leaves a state that
// judgeKeys understands.
func (c Caller) changeKeys(ctx context.Context, s *scope.Scope, r *record.Rotation, machine string) error {
	v := c.judgeKeys(ctx, s, r, record.Attempt{})
	switch {
	case v.state == model.CallDone:
		return nil
	case v.state == model.CallRunning:
		return errors.New("RKE2 still works on an earlier call")
	case v.state == model.CallUnknown:
		return errors.New(v.message)
	case v.unsaved != "":
		return c.saveFiles(ctx, s, v.unsaved)
	}
	server, err := c.Connector.Supervisor(ctx, s, machine)
	if err != nil {
		return err
	}
	if v.ended != nil {
		// A restart of RKE2 would write the same value. Unlike a forced request, this leaves RKE2's own checks on.
		err := v.view.cluster.PatchNode(ctx, v.ended, func(n *corev1.Node) { n.Annotations[supervisor.KeysAnnotation] = string(v.view.stored.State) })
		if err != nil {
			return err
		}
	}
	if err := forgetFailures(ctx, v.view.cluster, s.Machines[machine].Status.NodeRef.Name); err != nil {
		return err
	}
	return server.ChangeKeys(ctx, keyCalls[r.Call()].request)
}

func forgetFailures(ctx context.Context, cluster *workload.Cluster, node string) error {
	failures, err := passFailures(ctx, cluster, node)
	for i := range failures {
		if err := client.IgnoreNotFound(cluster.Client().Delete(ctx, &failures[i])); err != nil {
			return fmt.Errorf("failed to delete Event %s: %w", failures[i].Name, err)
		}
	}
	return err
}

// saveFiles makes a server write its files to the datastore. Setting the token that the cluster has does only that.
func (c Caller) saveFiles(ctx context.Context, s *scope.Scope, machine string) error {
	server, err := c.Connector.Supervisor(ctx, s, machine)
	if err != nil {
		return err
	}
	// The supervisor has to accept this very token, so the request can't change the token.
	server.Tokens = server.Tokens[:1]
	return server.SetToken(ctx, server.Tokens[0])
}
