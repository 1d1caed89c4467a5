package gitops

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/rotations"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// EagerSync is a pause between syncs that is shorter than the way from a new Machine to its bootstrap data.
const EagerSync = 20 * time.Millisecond

// FieldManager is the field manager of the second writer.
const FieldManager = "git-sync"

// Git is a repository with manifests, and a tool that applies them as Flux does: on the server side, and with force.
// The tool deletes nothing. In a nil git, commit and remove do nothing.
type Git struct {
	management client.Client
	// report receives each object that the tool has set back or created again.
	report func(what string)

	// mu is held during a sync, so that no previous state is applied after a commit.
	mu        sync.Mutex
	manifests map[string]*unstructured.Unstructured
	undone    int
}

func manifestName(o client.Object) string {
	return o.GetObjectKind().GroupVersionKind().Kind + " " + o.GetName()
}

// Commit stores the part of an object that a user writes. The object must already exist in this state.
func (g *Git) Commit(o *unstructured.Unstructured) {
	if g == nil {
		return
	}
	manifest := harness.Object(o.GroupVersionKind(), o.GetName(), nil)
	for _, field := range []string{"spec", "type", "data"} {
		if value, found, _ := unstructured.NestedFieldCopy(o.Object, field); found {
			manifest.Object[field] = value
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.manifests[manifestName(o)] = manifest
}

// Remove ends the writes of an object.
func (g *Git) Remove(o client.Object) {
	if g == nil {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.manifests, manifestName(o))
}

// Objects returns copies of the manifests of a kind.
func (g *Git) Objects(kind schema.GroupVersionKind) (out []*unstructured.Unstructured) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(g.manifests)) {
		if o := g.manifests[name]; o.GroupVersionKind() == kind {
			out = append(out, o.DeepCopy())
		}
	}
	return out
}

// CommitToken stores another value of a token's Secret, and applies the Secret.
func (g *Git) CommitToken(ctx context.Context, secret, token string) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	manifest := g.manifests[manifestName(harness.Object(harness.SecretKind, secret, nil))]
	if err := unstructured.SetNestedField(manifest.Object, base64.StdEncoding.EncodeToString([]byte(token)), "data", "value"); err != nil {
		return err
	}
	return g.apply(ctx, manifest)
}

// Token returns the value that the repository has for a token's Secret.
func (g *Git) Token(secret string) string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return tokenOf(g.manifests[manifestName(harness.Object(harness.SecretKind, secret, nil))])
}

func tokenOf(secret *unstructured.Unstructured) string {
	return string(harness.Must(base64.StdEncoding.DecodeString(harness.TextAt(secret, "data", "value"))))
}

func (g *Git) apply(ctx context.Context, manifest *unstructured.Unstructured) error {
	err := g.management.Apply(ctx, client.ApplyConfigurationFromUnstructured(manifest.DeepCopy()),
		client.FieldOwner(FieldManager), client.ForceOwnership)
	if err != nil {
		return fmt.Errorf("failed to apply %s: %w", manifestName(manifest), err)
	}
	return nil
}

// Sync applies the manifests that are new, or from which their objects differ, and always that of a control plane.
func (g *Git) Sync(ctx context.Context) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, harness.LookTimeout)
	defer cancel()
	var failures []error
	for _, name := range slices.Sorted(maps.Keys(g.manifests)) {
		manifest := g.manifests[name]
		current := harness.Object(manifest.GroupVersionKind(), manifest.GetName(), nil)
		err := g.management.Get(ctx, client.ObjectKeyFromObject(current), current)
		differs := apierrors.IsNotFound(err) || (err == nil && !equality.Semantic.DeepDerivative(manifest.Object, current.Object))
		owned := slices.ContainsFunc(current.GetManagedFields(), func(f metav1.ManagedFieldsEntry) bool { return f.Manager == FieldManager })
		// Only an apply shows whether the defaults of admission and the writes of the provider survive an apply.
		if owned && !differs && manifest.GroupVersionKind() != harness.ControlPlaneKind {
			continue
		}
		if err := g.apply(ctx, manifest); err != nil {
			failures = append(failures, err)
		} else if differs {
			g.undone++
			g.report(name)
		}
	}
	return errors.Join(failures...)
}

// Corrections returns how often the tool has set an object back or created it again.
func (g *Git) Corrections() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.undone
}

// TokenSecret returns the name of the Secret with the cluster's token.
func TokenSecret(s harness.Spec) string { return s.Name + "-token" }

// Start commits Secrets of the management cluster as they are, and syncs after each pause until stop is called.
func Start(ctx context.Context, r *harness.Run, secrets []string, pause func() time.Duration) (g *Git, stop func()) {
	g = &Git{management: r.Management, manifests: map[string]*unstructured.Unstructured{}, report: func(what string) {
		text := FieldManager + " has written " + what + " back"
		r.Log.Append(timeline.Event{Kind: timeline.Note, Detail: text})
		r.Step("%s", text)
	}}
	for _, name := range secrets {
		secret := harness.Object(harness.SecretKind, name, nil)
		harness.Require(r.Management.Get(ctx, client.ObjectKeyFromObject(secret), secret), "read Secret", name)
		g.Commit(secret)
	}
	harness.Require(g.Sync(ctx))
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() {
		for await.Duration(ctx, pause()) == nil {
			// The next sync tries again, as after a restart of the manager with the webhooks.
			if err := g.Sync(ctx); err != nil && ctx.Err() == nil {
				r.Step("%s: %v", FieldManager, err)
			}
		}
	})
	return g, func() {
		cancel()
		running.Wait()
	}
}

// TokenWait returns a message with which the provider waits and names the Secret of the token, "" for none.
func TokenWait(ctx context.Context, c *harness.Cluster) string {
	var messages []string
	for _, w := range c.TypedPlane(ctx).Status.Waits {
		messages = append(messages, w.Message)
	}
	configs, requests := &bootstrapv1.RKE2ConfigList{}, &controlplanev1.RKE2RotationList{}
	harness.Require(c.Run.Management.List(ctx, configs, client.InNamespace(harness.Namespace),
		client.MatchingLabels{clusterv1.ClusterNameLabel: c.Spec.Name}))
	harness.Require(c.Run.Management.List(ctx, requests, client.InNamespace(harness.Namespace)))
	var all []metav1.Condition
	for _, config := range configs.Items {
		all = append(all, config.Status.Conditions...)
	}
	for _, rotation := range requests.Items {
		if !slices.ContainsFunc(rotation.Status.Conditions, rotations.Ended) {
			all = append(all, rotation.Status.Conditions...)
		}
	}
	for _, condition := range all {
		if condition.Status == metav1.ConditionFalse {
			messages = append(messages, condition.Message)
		}
	}
	// The name of the agent token's Secret has the same beginning.
	names := regexp.MustCompile(`(^|[^-\w])` + regexp.QuoteMeta(TokenSecret(c.Spec)) + `($|[^-\w])`)
	if i := slices.IndexFunc(messages, names.MatchString); i >= 0 {
		return messages[i]
	}
	return ""
}
