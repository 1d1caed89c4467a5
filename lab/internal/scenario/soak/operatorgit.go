package soak

import (
	"context"
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/gitops"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/harness/rotations"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// syncedKinds are the kinds that the operator keeps in Git, by the step that creates an object.
var syncedKinds = map[string]schema.GroupVersionKind{"snapshot": harness.SnapshotKind, "restore": harness.RestoreKind, "rotate": harness.RotationKind}

// gitOperations need the second writer.
var gitOperations = []operation{
	{name: "delete-synced", arguments: []string{"restore", "rotate", "snapshot"}, weight: 30, harmless: true,
		needs: []string{"snapshot", "rotate"}, do: (*operator).deleteSynced,
		useful: func(in intent, creator string) bool { return in.has(creator) && !in.has("pause") }},
}

// driftOperation is an addition, so that the seeds of --git alone keep their lists.
var driftOperation = operation{name: "drift", fits: without("bad"), do: (*operator).drift}

// gitFavorites make the steps more frequent that conflict with the second writer.
var gitFavorites = []operation{
	{name: "rotate", arguments: []string{rotations.JoinToken.Argument}, weight: 20},
	{name: "restore", weight: 20, needs: []string{"snapshot"}, useful: without("pause", "bad")},
}

// tokenMoments follow a rotation of the token in lists with the second writer. Git gets the token only after the end.
var tokenMoments = []string{"called", "down", settled, settled, settled}

// undoesToken reports whether a restore follows a rotation of the token, with a snapshot from before the rotation.
func undoesToken(steps []step) bool {
	rotated := false
	for _, s := range steps {
		switch s {
		case step{"rotate", rotations.JoinToken.Argument}:
			rotated = true
		case step{"snapshot", ""}, step{"again", "other"}:
			rotated = false
		case step{"restore", ""}:
			if rotated {
				return true
			}
		}
	}
	return false
}

// gitPauses returns the times between two syncs. They depend only on the steps, so the printed list repeats them.
func gitPauses(steps []step) func() time.Duration {
	seed := fnv.New64a()
	_, _ = seed.Write([]byte(stepsText(steps))) // never fails
	random := rand.New(rand.NewPCG(seed.Sum64(), 0))
	pauses := []time.Duration{50 * time.Millisecond, 200 * time.Millisecond, time.Second, 3 * time.Second, 10 * time.Second}
	return func() time.Duration { return pick(random, pauses) }
}

// useGit starts the second writer with the control plane, and the Secrets that a user may bring.
func (o *operator) useGit(ctx context.Context, steps []step) (stop func()) {
	var secrets []string
	for _, suffix := range []string{"token", "token-agent", "ca", "cca", "etcd", "peer-etcd"} {
		secrets = append(secrets, o.Spec.Name+"-"+suffix)
	}
	if o.Spec.Backups != nil {
		secrets = append(secrets, harness.BackupSecret)
	}
	o.git, stop = gitops.Start(ctx, o.Run, secrets, gitPauses(steps))
	o.git.Commit(o.Spec.PlaneObject().(*unstructured.Unstructured))
	o.retry(ctx, o.git.Sync)
	return stop
}

// drift changes a setting without a commit, and waits until the second writer has set the spec back.
func (o *operator) drift(ctx context.Context, _ string) {
	const flag = "node-monitor-grace-period=31s"
	o.set(ctx, o.Run.Management, o.PlaneAt(harness.ControlPlaneKind.Version), harness.Fields{"spec": harness.Fields{
		"serverConfig": harness.Fields{"kubeControllerManager": harness.Fields{"extraArgs": []any{flag}}},
	}})
	o.Run.Log.Append(timeline.Event{Kind: timeline.SpecChanged})
	harness.Require(o.waitFor(ctx, "the spec of Git", func(ctx context.Context) (bool, string, error) {
		return !slices.Contains(o.TypedPlane(ctx).Spec.ServerConfig.KubeControllerManager.ExtraArgs, flag), "the spec has " + flag, nil
	}))
}

// checkGit records that the management cluster accepts all manifests.
func (o *operator) checkGit(ctx context.Context) {
	err := o.git.Sync(ctx)
	o.Run.Check(gitops.FieldManager, "can apply all manifests", err == nil, "error: %v", err)
	o.Run.Figure(timeline.Figure{Name: "objects that " + gitops.FieldManager + " wrote back", Value: strconv.Itoa(o.git.Corrections())})
}

// uncommitted returns the completed rotations of the token after which the operator has not yet updated Git.
func (o *operator) uncommitted() (out []*askedRotation) {
	if o.git == nil {
		return nil
	}
	records := timeline.Rotations(o.Run.Log.Events())
	return slices.DeleteFunc(slices.Clone(o.rotations), func(asked *askedRotation) bool {
		return asked.committed || asked.subject.What != rotations.JoinToken.What || !records[asked.name].Rotates(timeline.RotationCompleted)
	})
}

// tendGit follows the manual: the operator commits the token of the servers after a rotation of the token, and if the
// provider waits and names the Secret. After a failure, the next look tries again.
func (o *operator) tendGit(ctx context.Context) {
	if o.git == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, harness.LookTimeout)
	defer cancel()
	_ = harness.Attempt(func() {
		secret, rotated, cause := gitops.TokenSecret(o.Spec), o.uncommitted(), "a rotation is completed"
		if len(rotated) == 0 {
			cause = gitops.TokenWait(ctx, o.Cluster)
		}
		if cause == "" {
			return
		}
		token := o.serverToken(ctx)
		if token == "" || (len(rotated) == 0 && rotations.PasswordOf(token) == rotations.PasswordOf(o.git.Token(secret))) {
			return
		}
		o.Run.Note("committing the token of the servers: %s", cause)
		harness.Require(o.git.CommitToken(ctx, secret, token))
		for _, asked := range rotated {
			asked.committed = true
		}
	})
}

// serverToken reads the file that the provider's advice names. The result is "" unless the working servers agree.
// Leaving servers count only if no other server has the file.
func (o *operator) serverToken(ctx context.Context) string {
	var staying, leaving []string
	for _, m := range harness.Must(o.Servers(ctx)) {
		if !m.Status.NodeRef.IsDefined() || o.isDisturbed(m.Name) {
			continue
		}
		read, cancel := context.WithTimeout(ctx, directTimeout)
		token, err := o.Run.Script(read, m.Spec.InfrastructureRef.Name, "cat /var/lib/rancher/rke2/server/token")
		cancel()
		switch token = strings.TrimSpace(token); {
		case err != nil || token == "":
		case m.DeletionTimestamp.IsZero():
			staying = append(staying, token)
		default:
			leaving = append(leaving, token)
		}
	}
	if len(staying) == 0 {
		staying = leaving
	}
	if len(slices.Compact(staying)) != 1 {
		return ""
	}
	return staying[0]
}

func (o *operator) isDisturbed(machine string) bool {
	for m := range o.remedies {
		if m.Name == machine {
			return true
		}
	}
	return o.Hurt[machine] != nil
}

// deleteSynced deletes all objects of a kind, and leaves them in Git. A restore must show its previous end again.
func (o *operator) deleteSynced(ctx context.Context, creator string) {
	objects := o.git.Objects(syncedKinds[creator])
	if len(objects) == 0 {
		o.skipped++
		o.Run.Note("the step is skipped: Git has no such object")
		return
	}
	for _, synced := range objects {
		var end metav1.Condition
		o.retry(ctx, func(ctx context.Context) (err error) {
			end, err = o.Run.Condition(ctx, synced, "Completed")
			return err
		})
		o.deleteBehindGit(ctx, synced)
		if synced.GroupVersionKind() == harness.RestoreKind {
			(&restores.Restore{Run: o.Run, Object: synced, Wait: o.waitFor}).ExpectEnd(ctx, end.Reason)
		}
	}
	o.sleep(ctx, temptation)
}

// deleteBehindGit deletes an object, and waits until the second writer has created the object again.
func (o *operator) deleteBehindGit(ctx context.Context, synced client.Object) {
	harness.Require(restores.Discard(ctx, o.Run, synced, o.waitFor))
	o.retry(ctx, func(ctx context.Context) error {
		return o.Run.Management.Get(ctx, client.ObjectKeyFromObject(synced), synced)
	})
}

// disturbRestore commits the confirmation of a restore, and deletes the RKE2Restore once the restore has started.
func (o *operator) disturbRestore(ctx context.Context, order *restores.Restore) {
	o.git.Commit(order.Object)
	order.Until(ctx, "Completed", "InProgress", func(c metav1.Condition) bool { return c.Reason == "InProgress" || c.Reason == "Completed" })
	o.deleteBehindGit(ctx, order.Object)
}
