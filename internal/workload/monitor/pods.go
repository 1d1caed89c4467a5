package monitor

import (
	"context"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/drover-project/drover/internal/workload"
)

// watchLife is the minimum duration of a watch request, as for the kubelet's watches of
// Secrets. The maximum is twice as long.
const watchLife = 30 * time.Minute

// watchPods calls changed for changes of the servers' static pods until ctx ends. Nodes
// need no watch: Cluster API reports their health in the conditions of the Machines.
func watchPods(ctx context.Context, config *rest.Config, changed func()) {
	// The copy uses the same TCP connection, because client-go shares equal transports.
	config = rest.CopyConfig(config)
	config.Timeout = 2*watchLife + time.Minute
	config.ContentType = runtime.ContentTypeProtobuf
	core, err := corev1client.NewForConfig(config)
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Failed to watch the workload cluster")
		return
	}
	source := cache.NewFilteredListWatchFromClient(core.RESTClient(), "pods", workload.SystemNamespace, func(o *metav1.ListOptions) {
		o.LabelSelector = workload.ServerPods().String()
	})
	options := cache.ReflectorOptions{Name: "static pods", MinWatchTimeout: watchLife}
	cache.NewReflectorWithOptions(source, &corev1.Pod{}, &pods{changed: changed}, options).RunWithContext(ctx)
}

// state is the part of a pod whose changes are reported.
type state struct {
	phase  corev1.PodPhase
	ready  bool
	labels string
}

func stateOf(object any) (name string, s state) {
	pod := object.(*corev1.Pod) // the Reflector has checked the type
	return pod.Name, state{
		phase: pod.Status.Phase, labels: labels.Set(pod.Labels).String(),
		ready: slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
			return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
		}),
	}
}

// pods is a cache.ReflectorStore that keeps only the state of each pod, by name. Only
// the goroutine of the Reflector uses the store.
type pods struct {
	states  map[string]state
	changed func()
}

// Replace implements cache.ReflectorStore. A new connection triggers an observation
// anyway, so the first list is only a change if a pod is not ready.
func (p *pods) Replace(objects []any, _ string) error {
	before, allReady := p.states, true
	p.states = make(map[string]state, len(objects))
	for _, object := range objects {
		name, s := stateOf(object)
		p.states[name] = s
		allReady = allReady && s.ready
	}
	isChange := !maps.Equal(before, p.states)
	if before == nil {
		isChange = !allReady
	}
	if isChange {
		p.changed()
	}
	return nil
}

// Add implements cache.ReflectorStore.
func (p *pods) Add(object any) error { return p.Update(object) }

// Update implements cache.ReflectorStore.
func (p *pods) Update(object any) error {
	name, s := stateOf(object)
	if before, known := p.states[name]; !known || before != s {
		p.states[name] = s
		p.changed()
	}
	return nil
}

// Delete implements cache.ReflectorStore.
func (p *pods) Delete(object any) error {
	name, _ := stateOf(object)
	delete(p.states, name)
	p.changed()
	return nil
}

// Resync implements cache.ReflectorStore.
func (*pods) Resync() error { return nil }
