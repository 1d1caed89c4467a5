package probe

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// parts contains the value of each part of a spec.
type parts map[string]string

// since returns an event like e for each part that has got another value.
func (p parts) since(before parts, e timeline.Event) (out []timeline.Event) {
	for _, part := range slices.Sorted(maps.Keys(p)) {
		if was, known := before[part]; !known || was != p[part] {
			e.Object, e.Detail = part, p[part]
			out = append(out, e)
		}
	}
	return out
}

// desiredParts returns what the spec of a control plane asks for, and nothing for nil.
func desiredParts(spec map[string]any) parts {
	if spec == nil {
		return nil
	}
	text := func(path string) string {
		if value, found, _ := unstructured.NestedFieldNoCopy(spec, strings.Split(path, ".")...); found {
			return fmt.Sprint(value)
		}
		return ""
	}
	var typed controlplanev1.RKE2ControlPlaneSpec
	_ = runtime.DefaultUnstructuredConverter.FromUnstructured(spec, &typed) // the API server has checked the types
	return parts{
		timeline.PartVersion: typed.Version, timeline.PartServerConfig: digest(typed.ServerConfig), timeline.PartConfig: configDigest(typed.RKE2ConfigSpec),
		timeline.PartCreation: digest([]any{typed.MachineTemplate.Spec.InfrastructureRef, typed.RegistrationMethod, typed.RegistrationAddress, text("rollout.after")}),
		timeline.PartReboot:   text("rollout.rebootAfter"), timeline.PartMode: text("rollout.inPlace.mode"),
		timeline.PartSurge: text("rolloutStrategy.rollingUpdate.maxSurge"),
	}
}

// recordedParts returns what a Machine and its RKE2Config contain. config is nil if unknown.
func recordedParts(m *clusterv1.Machine, config *bootstrapv1.RKE2Config) parts {
	out := parts{timeline.PartVersion: m.Spec.Version}
	var server controlplanev1.RKE2ServerConfig
	if json.Unmarshal([]byte(m.Annotations[controlplanev1.ServerConfigurationAnnotation]), &server) == nil {
		out[timeline.PartServerConfig] = digest(server)
	}
	if config != nil {
		out[timeline.PartConfig] = configDigest(config.Spec)
	}
	return out
}

func configDigest(spec bootstrapv1.RKE2ConfigSpec) string {
	spec.AgentConfig.Format = cmp.Or(spec.AgentConfig.Format, bootstrapv1.CloudConfig)
	spec.GzipUserData = new(ptr.Deref(spec.GzipUserData, false))
	spec.AgentConfig.NodeAnnotations = nil // existing Nodes get them
	return digest(spec)
}

// digest identifies a value of the API, which may contain secrets. An empty object counts as absent.
func digest(value any) string {
	var plain any
	text, _ := json.Marshal(value) // the value has come as JSON
	_ = json.Unmarshal(text, &plain)
	prune(plain)
	text, _ = json.Marshal(plain)
	return fmt.Sprintf("%.6x", sha256.Sum256(text))
}

func prune(value any) (isEmpty bool) {
	fields, isObject := value.(map[string]any)
	maps.DeleteFunc(fields, func(_ string, field any) bool { return prune(field) })
	return isObject && len(fields) == 0
}

func (m *Machines) config(s seen[*bootstrapv1.RKE2Config]) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.configs[s.now.Name] = s.now
	for _, machine := range m.known {
		m.noteParts(machine)
	}
}

// noteParts needs the lock.
func (m *Machines) noteParts(machine *clusterv1.Machine) {
	now := recordedParts(machine, m.configs[machine.Spec.Bootstrap.ConfigRef.Name])
	for _, e := range now.since(m.recorded[machine.Name], timeline.Event{Kind: timeline.PartRecorded, Machine: machine.Name}) {
		m.log.Append(e)
	}
	m.recorded[machine.Name] = now
}

// FollowWorkers follows the only MachineDeployment of a namespace until ctx ends.
func FollowWorkers(ctx context.Context, c client.WithWatch, namespace string, log *timeline.Log) {
	go follow(ctx, c, &clusterv1.MachineDeploymentList{}, func(s seen[*clusterv1.MachineDeployment]) {
		if s.before == nil || !ptr.Equal(s.before.Spec.Replicas, s.now.Spec.Replicas) {
			log.Append(timeline.Event{Kind: timeline.ReplicasSet, Role: timeline.Worker, Detail: fmt.Sprint(ptr.Deref(s.now.Spec.Replicas, 0))})
		}
		if version := s.now.Spec.Template.Spec.Version; s.before == nil || s.before.Spec.Template.Spec.Version != version {
			log.Append(timeline.Event{Kind: timeline.PartDesired, Role: timeline.Worker, Object: timeline.PartVersion, Detail: version})
		}
	}, client.InNamespace(namespace))
}

// FollowKubelets follows the versions and the boot IDs that kubelets report, until ctx ends.
func FollowKubelets(ctx context.Context, c client.WithWatch, log *timeline.Log) {
	go follow(ctx, c, &corev1.NodeList{}, record(log, kubeletEvents))
}

func kubeletEvents(before, now *corev1.Node, _ bool) (out []timeline.Event) {
	was, is := cmp.Or(before, &corev1.Node{}).Status.NodeInfo, now.Status.NodeInfo
	if is.KubeletVersion != was.KubeletVersion {
		out = append(out, timeline.Event{Kind: timeline.KubeletRuns, Node: now.Name, Version: is.KubeletVersion})
	}
	if was.BootID != "" && is.BootID != was.BootID {
		out = append(out, timeline.Event{Kind: timeline.HostRebooted, Node: now.Name})
	}
	return out
}
