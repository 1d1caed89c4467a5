package monitor

import (
	"context"
	"fmt"
	"hash/maphash"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/podowner"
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
	config.APIPath = "/api"
	config.GroupVersion = &corev1.SchemeGroupVersion
	config.NegotiatedSerializer = workload.WatchSerializer()
	core, err := rest.RESTClientFor(config)
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Failed to watch the workload cluster")
		return
	}
	source := cache.NewFilteredListWatchFromClient(core, "pods", workload.SystemNamespace, func(o *metav1.ListOptions) {
		o.LabelSelector = workload.ServerPods().String()
	})
	options := cache.ReflectorOptions{Name: "static pods", MinWatchTimeout: watchLife}
	cache.NewReflectorWithOptions(source, &corev1.Pod{}, &pods{changed: changed}, options).RunWithContext(ctx)
}

// mostPods limits the states of one cluster. Each event of a further pod counts as a change.
const mostPods = 10 * workload.MostServers

// hash stands for a text whose length the cluster decides.
type hash uint64

var seed = maphash.MakeSeed()

// stateOf returns the name of a pod, and the part of the pod whose changes are reported.
func stateOf(object any) (name, state hash, isReady bool) {
	pod := object.(*corev1.Pod) // the Reflector has checked the type
	isReady = podowner.IsReady(pod)
	reported := fmt.Sprintln(pod.Status.Phase, isReady, labels.Set(pod.Labels))
	return hash(maphash.String(seed, pod.Name)), hash(maphash.String(seed, reported)), isReady
}

// pods is a cache.ReflectorStore that keeps only the state of each pod, by name. Only
// the goroutine of the Reflector uses the store.
type pods struct {
	states  map[hash]hash
	changed func()
}

// Replace implements cache.ReflectorStore. A new connection triggers an observation
// anyway, so the first list is only a change if a pod is not ready.
func (p *pods) Replace(objects []any, _ string) error {
	before, allReady := p.states, true
	p.states = make(map[hash]hash, len(objects))
	for _, object := range objects {
		name, s, isReady := stateOf(object)
		p.states[name] = s
		allReady = allReady && isReady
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
	name, s, _ := stateOf(object)
	if before, known := p.states[name]; !known || before != s {
		if known || len(p.states) < mostPods {
			p.states[name] = s
		}
		p.changed()
	}
	return nil
}

// Delete implements cache.ReflectorStore.
func (p *pods) Delete(object any) error {
	name, _, _ := stateOf(object)
	delete(p.states, name)
	p.changed()
	return nil
}

// Resync implements cache.ReflectorStore.
func (*pods) Resync() error { return nil }
