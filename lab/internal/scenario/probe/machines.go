package probe

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/baremetal"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// Machines follows the Machines of one cluster and its control plane object in the management cluster.
type Machines struct {
	log          *timeline.Log
	cluster      client.ObjectKey
	controlPlane schema.GroupVersionKind

	mu    sync.Mutex
	known map[string]*clusterv1.Machine
	// configs contains the RKE2Configs by name, and recorded the noted parts of each Machine.
	configs  map[string]*bootstrapv1.RKE2Config
	recorded map[string]parts
	// state contains the conditions of the control plane by type.
	state map[string]string
	// spec is the last spec of the control plane, nil before the first.
	spec map[string]any
}

// FollowMachines starts following the machines of a cluster until ctx ends. controlPlane is the kind of its control
// plane object, which has the name of the cluster.
func FollowMachines(ctx context.Context, c client.WithWatch, cluster client.ObjectKey, controlPlane schema.GroupVersionKind, log *timeline.Log) *Machines {
	m := &Machines{log: log, cluster: cluster, controlPlane: controlPlane, known: map[string]*clusterv1.Machine{}, state: map[string]string{}}
	m.configs, m.recorded = map[string]*bootstrapv1.RKE2Config{}, map[string]parts{}
	m.FollowAt(ctx, c)
	return m
}

// FollowAt continues in another management cluster after a move, with the previous state. The context of the previous
// call must have ended before the move. Otherwise the move looks like a deletion.
func (m *Machines) FollowAt(ctx context.Context, c client.WithWatch) {
	go follow(ctx, c, &clusterv1.MachineList{}, m.machine,
		client.InNamespace(m.cluster.Namespace), client.MatchingLabels{clusterv1.ClusterNameLabel: m.cluster.Name})
	go follow(ctx, c, &bootstrapv1.RKE2ConfigList{}, m.config, client.InNamespace(m.cluster.Namespace))
	planes := &unstructured.UnstructuredList{}
	planes.SetGroupVersionKind(m.controlPlane.GroupVersion().WithKind(m.controlPlane.Kind + "List"))
	go follow(ctx, c, planes, m.plane, client.InNamespace(m.cluster.Namespace))
}

// Addresses returns the addresses of all control plane machines.
func (m *Machines) Addresses() []string {
	m.mu.Lock()
	defer m.mu.Unlock()
	var out []string
	for _, machine := range m.known {
		if roleOf(machine) != timeline.Server {
			continue
		}
		for _, a := range machine.Status.Addresses {
			// A provider that reaches its hosts with SSH knows only an external address.
			if a.Type == clusterv1.MachineInternalIP || a.Type == clusterv1.MachineExternalIP {
				out = append(out, a.Address)
			}
		}
	}
	slices.Sort(out)
	return slices.DeleteFunc(slices.Compact(out), baremetal.OnProvisioningNetwork)
}

func roleOf(machine *clusterv1.Machine) timeline.Role {
	if _, ok := machine.Labels[clusterv1.MachineControlPlaneLabel]; ok {
		return timeline.Server
	}
	return timeline.Worker
}

func (m *Machines) machine(s seen[*clusterv1.Machine]) {
	m.mu.Lock()
	defer m.mu.Unlock()
	before := m.known[s.now.Name] // after a move, s.before is nil
	m.known[s.now.Name] = s.now
	if s.gone {
		delete(m.known, s.now.Name)
	}
	for _, e := range machineEvents(before, s.now, s.gone) {
		m.log.Append(s.dated(e))
	}
	m.noteParts(s.now)
}

// machineEvents returns the differences between two versions of a Machine. before is nil for the first version.
func machineEvents(before, now *clusterv1.Machine, gone bool) []timeline.Event {
	var out []timeline.Event
	add := func(kind timeline.Kind, e timeline.Event) {
		e.Kind, e.Machine = kind, now.Name
		out = append(out, e)
	}
	if before == nil {
		add(timeline.MachineCreated, timeline.Event{Role: roleOf(now), Version: now.Spec.Version})
		before = &clusterv1.Machine{}
	}
	if !booted(before) && booted(now) {
		add(timeline.MachineBooted, timeline.Event{})
	}
	if host := Hostname(now); host != Hostname(before) && host != "" && host != now.Name {
		add(timeline.MachineHosted, timeline.Event{Node: host})
	}
	if !before.Status.NodeRef.IsDefined() && now.Status.NodeRef.IsDefined() {
		add(timeline.MachineJoined, timeline.Event{Node: now.Status.NodeRef.Name})
	}
	if !marked(before) && marked(now) {
		add(timeline.MachineMarked, timeline.Event{})
	}
	if before.DeletionTimestamp.IsZero() && !now.DeletionTimestamp.IsZero() {
		add(timeline.MachineDeleting, timeline.Event{})
	}
	for key := range before.Annotations {
		if _, kept := now.Annotations[key]; !kept && isHook(key) {
			add(timeline.HookReleased, timeline.Event{Object: key})
		}
	}
	if step := deletionStep(now); step.Object != "" && step != deletionStep(before) {
		add(timeline.MachineStep, step)
	}
	was, is := ChangeOf(before), ChangeOf(now)
	if is.Step != was.Step || is.ID != was.ID {
		add(timeline.ChangeStep, timeline.Event{Node: now.Status.NodeRef.Name, Object: is.Step})
	}
	if is != was && is.State != "" {
		add(timeline.ChangeState, timeline.Event{Node: now.Status.NodeRef.Name, Object: is.Step, Detail: is.State})
	}
	if gone {
		add(timeline.MachineGone, timeline.Event{})
	}
	return out
}

// Change is what the probes read of the record of a change in place.
type Change struct{ ID, Step, State string }

// ChangeOf returns the record of a Machine. Without a record that can be read, the step is timeline.NoChange.
func ChangeOf(m *clusterv1.Machine) (c Change) {
	if json.Unmarshal([]byte(m.Annotations[controlplanev1.ChangeAnnotation]), &c) != nil {
		return Change{Step: timeline.NoChange}
	}
	return c
}

// Hostname returns the name of a Machine's host, "" if unknown.
func Hostname(m *clusterv1.Machine) string {
	for _, a := range m.Status.Addresses {
		if a.Type == clusterv1.MachineHostName {
			return a.Address
		}
	}
	return ""
}

func booted(m *clusterv1.Machine) bool {
	return ptr.Deref(m.Status.Initialization.InfrastructureProvisioned, false)
}

func marked(m *clusterv1.Machine) bool {
	return conditions.IsFalse(m, clusterv1.MachineHealthCheckSucceededCondition)
}

// isHook reports whether an annotation holds up the deletion of a Machine.
func isHook(key string) bool {
	return strings.HasPrefix(key, clusterv1.PreDrainDeleteHookAnnotationPrefix) || strings.HasPrefix(key, clusterv1.PreTerminateDeleteHookAnnotationPrefix)
}

// deletionStep returns the reason and the message of the Deleting condition, or nothing.
func deletionStep(m *clusterv1.Machine) timeline.Event {
	c := conditions.Get(m, clusterv1.MachineDeletingCondition)
	if c == nil || c.Status != metav1.ConditionTrue || m.DeletionTimestamp.IsZero() {
		return timeline.Event{}
	}
	return timeline.Event{Object: c.Reason, Detail: c.Message}
}

// specEvents returns the differences between two specs of a control plane. before is nil for the first spec.
func specEvents(before, now map[string]any) (out []timeline.Event) {
	if before["replicas"] != now["replicas"] {
		out = append(out, timeline.Event{Kind: timeline.ReplicasSet, Detail: fmt.Sprint(now["replicas"])})
	}
	servers := func(spec map[string]any) map[string]any {
		spec = maps.Clone(spec)
		delete(spec, "replicas")
		delete(spec, "rolloutStrategy")
		return spec
	}
	if before != nil && !reflect.DeepEqual(servers(before), servers(now)) {
		out = append(out, timeline.Event{Kind: timeline.ServersRedefined})
	}
	return out
}

func hasSlot(plane client.Object) bool {
	_, has := plane.GetAnnotations()[controlplanev1.RolloutPlaceAnnotation]
	return has
}

// plane notes changes of the control plane's spec and conditions.
func (m *Machines) plane(s seen[*unstructured.Unstructured]) {
	if s.gone || s.now.GetName() != m.cluster.Name {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	spec, _, _ := unstructured.NestedMap(s.now.Object, "spec")
	desired := desiredParts(spec).since(desiredParts(m.spec), timeline.Event{Kind: timeline.PartDesired, Role: timeline.Server})
	for _, e := range append(specEvents(m.spec, spec), desired...) {
		m.log.Append(e)
	}
	if s.before != nil && hasSlot(s.before) && !hasSlot(s.now) {
		m.log.Append(timeline.Event{Kind: timeline.SlotReleased})
	}
	m.spec = spec
	list, err := conditions.UnstructuredGetAll(s.now)
	if err != nil {
		return
	}
	for _, c := range list {
		now := fmt.Sprintf("%s %s: %s", c.Status, c.Reason, c.Message)
		if m.state[c.Type] != now {
			m.state[c.Type] = now
			m.log.Append(timeline.Event{Kind: timeline.ControlPlaneState, Object: c.Type, Detail: now})
		}
	}
}
