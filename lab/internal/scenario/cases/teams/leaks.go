package teams

import (
	"context"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
)

// watchedKinds are those to which the managers write messages.
var watchedKinds = []schema.GroupVersionKind{
	harness.ClusterKind, harness.MachineKind, harness.ControlPlaneKind, harness.ConfigKind, harness.SnapshotKind, harness.RestoreKind,
	corev1.SchemeGroupVersion.WithKind("Event"),
}

// watchFor reads each version of the team's objects and events. A foreign word ends the returned context, because the
// team may then wait forever. end records the result, also for the output of the team's commands.
func (t *team) watchFor(ctx context.Context, foreign []string) (_ context.Context, end func()) {
	ctx, stop := context.WithCancel(ctx)
	var mu sync.Mutex
	var watches sync.WaitGroup
	var leaks []string
	versions := map[string]int{}
	for _, kind := range watchedKinds {
		watches.Go(func() {
			probe.FollowObjects(ctx, t.r.Management, kind, t.name, func(o *unstructured.Unstructured) {
				text, _ := o.MarshalJSON() // the object has come as JSON
				mu.Lock()
				defer mu.Unlock()
				versions[kind.Kind]++
				leaks = append(leaks, mentions(kind.Kind+" "+o.GetName(), string(text), foreign)...)
				if len(leaks) > 0 {
					stop()
				}
			})
		})
	}
	return ctx, func() {
		stop()
		watches.Wait()
		t.r.Check(t.name, "no object or event ever names the other team", len(leaks) == 0 && len(versions) == len(watchedKinds),
			"versions: %v %s", versions, harness.Some(leaks))
		var printed []string
		size := 0
		for _, u := range t.users() {
			printed, size = append(printed, mentions(u.name, u.printed.String(), foreign)...), size+u.printed.Len()
		}
		t.r.CheckNone(t.name, "no output of the plugin names the other team", printed, "%d bytes", size)
	}
}

// mentions returns the first place of each of the words in a text, with what surrounds it.
func mentions(where, text string, words []string) (found []string) {
	const around = 80
	for _, word := range words {
		if i := strings.Index(text, word); i >= 0 {
			found = append(found, where+": "+harness.OneLine(text[max(i-around, 0):min(i+around, len(text))]))
		}
	}
	return found
}
