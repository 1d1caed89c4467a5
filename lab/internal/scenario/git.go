package scenario

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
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
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// gitManager is the field manager of the second writer.
const gitManager = "git-sync"

// git is a repository with manifests, and a tool that applies them as Flux does: on the server side, and with force.
// The tool deletes nothing. In a nil git, commit and remove do nothing.
type git struct {
	management client.Client
	// report receives each object that the tool has set back or created again.
	report func(what string)

	// mu is held during a sync, so that no former state is applied after a commit.
	mu        sync.Mutex
	manifests map[string]*unstructured.Unstructured
	undone    int
}

func manifestName(o client.Object) string {
	return o.GetObjectKind().GroupVersionKind().Kind + " " + o.GetName()
}

// commit stores the part of an object that a user writes. The object must already exist in this state.
func (g *git) commit(o *unstructured.Unstructured) {
	if g == nil {
		return
	}
	manifest := object(o.GroupVersionKind(), o.GetName(), nil)
	for _, field := range []string{"spec", "type", "data"} {
		if value, found, _ := unstructured.NestedFieldCopy(o.Object, field); found {
			manifest.Object[field] = value
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.manifests[manifestName(o)] = manifest
}

// remove ends the writes of an object.
func (g *git) remove(o client.Object) {
	if g == nil {
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.manifests, manifestName(o))
}

// objects returns copies of the manifests of a kind.
func (g *git) objects(kind schema.GroupVersionKind) (out []*unstructured.Unstructured) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(g.manifests)) {
		if o := g.manifests[name]; o.GroupVersionKind() == kind {
			out = append(out, o.DeepCopy())
		}
	}
	return out
}

// commitToken stores another value of a token's Secret, and applies the Secret.
func (g *git) commitToken(ctx context.Context, secret, token string) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	manifest := g.manifests[manifestName(object(secretKind, secret, nil))]
	if err := unstructured.SetNestedField(manifest.Object, base64.StdEncoding.EncodeToString([]byte(token)), "data", "value"); err != nil {
		return err
	}
	return g.apply(ctx, manifest)
}

// token returns the value that the repository has for a token's Secret.
func (g *git) token(secret string) string {
	g.mu.Lock()
	defer g.mu.Unlock()
	return tokenOf(g.manifests[manifestName(object(secretKind, secret, nil))])
}

func tokenOf(secret *unstructured.Unstructured) string {
	return string(must(base64.StdEncoding.DecodeString(textAt(secret, "data", "value"))))
}

// passwordOf returns the part of a token that its short and its full format share.
func passwordOf(token string) string { return token[strings.LastIndex(token, ":")+1:] }

func (g *git) apply(ctx context.Context, manifest *unstructured.Unstructured) error {
	err := g.management.Apply(ctx, client.ApplyConfigurationFromUnstructured(manifest.DeepCopy()), client.FieldOwner(gitManager), client.ForceOwnership)
	if err != nil {
		return fmt.Errorf("failed to apply %s: %w", manifestName(manifest), err)
	}
	return nil
}

// sync applies the manifests that are new, or from which their objects differ.
func (g *git) sync(ctx context.Context) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	ctx, cancel := context.WithTimeout(ctx, lookTimeout)
	defer cancel()
	var failures []error
	for _, name := range slices.Sorted(maps.Keys(g.manifests)) {
		manifest := g.manifests[name]
		current := object(manifest.GroupVersionKind(), manifest.GetName(), nil)
		err := g.management.Get(ctx, client.ObjectKeyFromObject(current), current)
		differs := apierrors.IsNotFound(err) || err == nil && !equality.Semantic.DeepDerivative(manifest.Object, current.Object)
		owned := slices.ContainsFunc(current.GetManagedFields(), func(f metav1.ManagedFieldsEntry) bool { return f.Manager == gitManager })
		if owned && !differs {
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

// corrections returns how often the tool has set an object back or created it again.
func (g *git) corrections() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.undone
}

func (s Spec) tokenSecret() string { return s.Name + "-token" }

// startGit commits Secrets of the management cluster as they are, and syncs after each pause until stop is called.
func (r *Run) startGit(ctx context.Context, secrets []string, pause func() time.Duration) (g *git, stop func()) {
	g = &git{management: r.Management, manifests: map[string]*unstructured.Unstructured{}, report: func(what string) {
		text := gitManager + " has written " + what + " back"
		r.Log.Append(timeline.Event{Kind: timeline.Note, Detail: text})
		r.Step("%s", text)
	}}
	for _, name := range secrets {
		secret := object(secretKind, name, nil)
		require(r.Management.Get(ctx, client.ObjectKeyFromObject(secret), secret), "read Secret", name)
		g.commit(secret)
	}
	require(g.sync(ctx))
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() {
		for await.Duration(ctx, pause()) == nil {
			// The next sync tries again, as after a restart of the manager with the webhooks.
			if err := g.sync(ctx); err != nil && ctx.Err() == nil {
				r.Step("%s: %v", gitManager, err)
			}
		}
	})
	return g, func() {
		cancel()
		running.Wait()
	}
}

// tokenWait returns a message with which the provider waits and names the Secret of the token, "" for none.
func (c *Cluster) tokenWait(ctx context.Context) string {
	var messages []string
	for _, w := range c.typedPlane(ctx).Status.Waits {
		messages = append(messages, w.Message)
	}
	configs, rotations := &bootstrapv1.RKE2ConfigList{}, &controlplanev1.RKE2RotationList{}
	require(c.r.Management.List(ctx, configs, client.InNamespace(namespace), client.MatchingLabels{clusterv1.ClusterNameLabel: c.Spec.Name}))
	require(c.r.Management.List(ctx, rotations, client.InNamespace(namespace)))
	var all []metav1.Condition
	for _, config := range configs.Items {
		all = append(all, config.Status.Conditions...)
	}
	for _, rotation := range rotations.Items {
		if !slices.ContainsFunc(rotation.Status.Conditions, rotationEnded) {
			all = append(all, rotation.Status.Conditions...)
		}
	}
	for _, condition := range all {
		if condition.Status == metav1.ConditionFalse {
			messages = append(messages, condition.Message)
		}
	}
	// The name of the agent token's Secret has the same beginning.
	names := regexp.MustCompile(`(^|[^-\w])` + regexp.QuoteMeta(c.Spec.tokenSecret()) + `($|[^-\w])`)
	if i := slices.IndexFunc(messages, names.MatchString); i >= 0 {
		return messages[i]
	}
	return ""
}
