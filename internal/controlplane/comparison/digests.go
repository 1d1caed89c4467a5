package comparison

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
)

// digests computes the digests of the servers in one Scope. Annotations store these digests, so the way in which they
// are computed must not change.
type digests struct {
	scope   *scope.Scope
	servers map[string]change
	// states are the states that have been hashed. Most servers have one of two.
	states []hashedState
}

// change contains the digests of the current and of the desired configuration of a server.
type change struct{ from, to string }

type hashedState struct {
	state  desired.State
	digest string
}

func newDigests(s *scope.Scope) *digests { return &digests{scope: s, servers: map[string]change{}} }

// of returns the digests of a server. As in desired.Differences, what is not recorded, or has no effect on a running
// host, counts as equal to the spec.
func (d *digests) of(name string) change {
	c, known := d.servers[name]
	if !known {
		c = d.with(name, d.recordedTemplate(name), &controlplanev1.RKE2ControlPlane{})
		d.servers[name] = c
	}
	return c
}

// everyDesired returns each digest under which the desired configuration of a server may be stored. A stored digest
// may be older than the record of the template, and an earlier release of Drover included the settings of the boot.
func (d *digests) everyDesired(name string) []string {
	cp := d.scope.ControlPlane
	all := []string{d.of(name).to, d.with(name, nil, cp).to}
	if template := d.recordedTemplate(name); template != nil {
		all = append(all, d.with(name, template, cp).to, d.with(name, nil, &controlplanev1.RKE2ControlPlane{}).to)
	}
	return all
}

func (d *digests) recordedTemplate(name string) *unstructured.Unstructured {
	return desired.RecordedTemplate(d.scope.Infrastructure[name].Object, d.scope.Template.Object)
}

// with compares templates by their content if that of the server is given, and otherwise by their names. Both digests
// take the settings that have no effect on a running host from boot.
func (d *digests) with(name string, previous *unstructured.Unstructured, boot *controlplanev1.RKE2ControlPlane) change {
	digest := func(state desired.State, kind, template string) string {
		state.Config = desired.AfterBoot(state.Config, boot.Spec.RKE2ConfigSpec)
		// A server gets new annotations of its Node without a rollout.
		state.Config.AgentConfig.NodeAnnotations = nil
		sum := sha256.Sum256(fmt.Append(nil, []string{d.ofState(state), desired.RegistrationOf(boot).String(), kind, template}))
		return hex.EncodeToString(sum[:8])
	}
	s := d.scope
	was, is := desired.ServerStates(s.ControlPlane, s.Machines[name], s.Configs[name])
	ref := s.ControlPlane.Spec.MachineTemplate.Spec.InfrastructureRef
	kind := ref.GroupKind().String()
	if previous != nil {
		return change{from: digest(was, kind, desired.TemplateDigest(previous)), to: digest(is, kind, desired.TemplateDigest(s.Template.Object))}
	}
	template := ref.Name
	to := digest(is, kind, template)
	if infra := s.Infrastructure[name].Object; infra != nil {
		kind = cmp.Or(infra.GetAnnotations()[clusterv1.TemplateClonedFromGroupKindAnnotation], kind)
		if cloned := infra.GetAnnotations()[clusterv1.TemplateClonedFromNameAnnotation]; !desired.AcceptsTemplate(s.ControlPlane, cloned) {
			template = cmp.Or(cloned, template)
		}
	}
	return change{from: digest(was, kind, template), to: to}
}

func (d *digests) ofState(state desired.State) string {
	if i := slices.IndexFunc(d.states, func(h hashedState) bool { return reflect.DeepEqual(h.state, state) }); i >= 0 {
		return d.states[i].digest
	}
	digest := state.Digest()
	d.states = append(d.states, hashedState{state, digest})
	return digest
}
