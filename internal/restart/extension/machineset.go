package extension

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	hooksv1 "sigs.k8s.io/cluster-api/api/runtime/hooks/v1alpha1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
)

const (
	configKind   = "RKE2Config"
	templateKind = "RKE2ConfigTemplate"
	notWatched   = "the manager that serves the hooks does not watch the cluster (--namespace or --watch-filter)"
)

// canUpdateMachineSet decides how the Machines of a MachineSet reach the spec of another MachineSet. A success without
// patches means a replacement. A failure stops the rollout, and is the only answer that Cluster API does not cache.
func (e *Extension) canUpdateMachineSet(ctx context.Context, req *hooksv1.CanUpdateMachineSetRequest) hooksv1.CanUpdateMachineSetResponse {
	response, err := e.judge(ctx, req)
	switch {
	case errors.Is(err, errForeign):
		return replace(err.Error())
	case err != nil:
		return hooksv1.CanUpdateMachineSetResponse{CommonResponse: failure(err.Error())}
	default:
		return response
	}
}

func replace(why string) hooksv1.CanUpdateMachineSetResponse {
	return hooksv1.CanUpdateMachineSetResponse{CommonResponse: success(why)}
}

func (e *Extension) judge(ctx context.Context, req *hooksv1.CanUpdateMachineSetRequest) (none hooksv1.CanUpdateMachineSetResponse, err error) {
	current, wanted := &req.Current.MachineSet, &req.Desired.MachineSet
	if !usesRKE2(&current.Spec.Template.Spec, templateKind) {
		return none, errForeign
	}
	if !e.watchesNamespace(current.Namespace) {
		// The manager may not read the namespace. Cluster API copies the annotations of the MachineDeployment.
		return unwatched(modeOf(current.Labels[clusterv1.MachineDeploymentNameLabel], wanted.Annotations, controlplanev1.InPlaceNever))
	}
	d, err := loadDeployment(ctx, e.live, current)
	if err != nil {
		return none, err
	}
	mode, err := d.mode()
	switch {
	case !e.watches(d):
		return unwatched(mode, err)
	case err != nil:
		return none, e.refuse(d, err)
	case !mode.Enabled():
		return replace("the mode is Never"), nil
	}
	replacementReasons, err := e.replacementReasons(ctx, d, req)
	switch why := strings.Join(replacementReasons, "; "); {
	case err != nil:
		return none, e.refuse(d, err)
	case why == "":
		return accept(req)
	case mode == controlplanev1.InPlaceRequire:
		return none, e.refuse(d, fmt.Errorf("the mode is Require, and MachineSet %s can't be changed in place: %s. Undo the change, or set the mode Prefer", current.Name, why))
	default:
		e.event(d, corev1.EventTypeNormal, replacedReason, fmt.Sprintf("The Machines of MachineSet %s are replaced: %s", current.Name, why))
		return replace(why), nil
	}
}

func unwatched(mode controlplanev1.InPlaceMode, err error) (hooksv1.CanUpdateMachineSetResponse, error) {
	if err == nil && mode == controlplanev1.InPlaceRequire {
		err = errors.New("the mode is Require, and " + notWatched)
	}
	return replace(notWatched), err
}

// refuse reports why a rollout waits, because Cluster API only logs a failure.
func (e *Extension) refuse(d *deployment, err error) error {
	e.warn(d, blockedReason, "The rollout waits: "+err.Error())
	return err
}

// replacementReasons returns the differences that need a replacement.
func (e *Extension) replacementReasons(ctx context.Context, d *deployment, req *hooksv1.CanUpdateMachineSetRequest) ([]string, error) {
	if !usesRKE2(&req.Desired.MachineSet.Spec.Template.Spec, templateKind) {
		return []string{"another bootstrap provider needs a replacement"}, nil
	}
	current, errCurrent := decodeSet(&req.Current)
	wanted, errWanted := decodeSet(&req.Desired)
	if err := errors.Join(errCurrent, errWanted); err != nil {
		return nil, err
	}
	var out []string
	if !reflect.DeepEqual(current.infrastructure, wanted.infrastructure) {
		out = append(out, "a change of the infrastructure template needs a replacement")
	}
	if req.Current.MachineSet.Spec.Template.Spec.FailureDomain != req.Desired.MachineSet.Spec.Template.Spec.FailureDomain {
		out = append(out, "spec.template.spec.failureDomain needs a replacement")
	}
	states, err := e.hostStates(ctx, d, req.Current.MachineSet.Name, current.state)
	for _, state := range states {
		out = append(out, d.replacementReasonsBetween(state, wanted.state)...)
	}
	slices.Sort(out)
	return slices.Compact(out), err
}

// hostStates returns the states of the hosts of a MachineSet, and records the states that have no record yet. A host
// that has not received the state of its set counts with its own state, so that a rollout can always be set back.
func (e *Extension) hostStates(ctx context.Context, d *deployment, set string, ofSet desired.State) ([]desired.State, error) {
	machines, err := d.members(ctx, e.live)
	if err != nil {
		return nil, err
	}
	var states []desired.State
	for i := range machines {
		m := &machines[i]
		if setOf(m) != set || !m.DeletionTimestamp.IsZero() {
			continue
		}
		if paused := d.frozen(m); paused != "" {
			return nil, errors.New(paused)
		}
		w, err := loadWorker(ctx, e.live, m)
		if client.IgnoreNotFound(err) != nil {
			return nil, err
		}
		if err != nil {
			continue
		}
		if err := w.recordFirst(ctx, e.live); err != nil {
			return nil, err
		}
		if w.host != nil && (w.behind || updating(m)) {
			states = append(states, *w.host)
		} else {
			states = append(states, ofSet)
		}
	}
	if len(states) == 0 {
		states = append(states, ofSet)
	}
	return states, nil
}

// template is the part of a template that Cluster API compares, and the kind.
type template[Spec any] struct {
	Kind string `json:"kind"`
	Spec struct {
		Template struct {
			Spec Spec `json:"spec"`
		} `json:"template"`
	} `json:"spec"`
}

// machineSet is what the Machines of a MachineSet are created from.
type machineSet struct {
	state          desired.State
	infrastructure template[any]
}

func decodeSet(objects *hooksv1.CanUpdateMachineSetRequestObjects) (machineSet, error) {
	var set machineSet
	var config template[bootstrapv1.RKE2ConfigSpec]
	if json.Unmarshal(objects.BootstrapConfigTemplate.Raw, &config) != nil || json.Unmarshal(objects.InfrastructureMachineTemplate.Raw, &set.infrastructure) != nil {
		return set, fmt.Errorf("failed to decode the templates of MachineSet %s", objects.MachineSet.Name)
	}
	set.state = desired.State{Version: objects.MachineSet.Spec.Template.Spec.Version, Config: config.Spec.Template.Spec}
	return set, nil
}

// accept returns the patches that make the version and the config equal to the desired ones. Cluster API compares the
// result as JSON, so the config is copied without decoding.
func accept(req *hooksv1.CanUpdateMachineSetRequest) (hooksv1.CanUpdateMachineSetResponse, error) {
	var config struct {
		Spec json.RawMessage `json:"spec"`
	}
	errDecode := json.Unmarshal(req.Desired.BootstrapConfigTemplate.Raw, &config)
	version, errVersion := patchTo("/spec/template/spec/version", req.Desired.MachineSet.Spec.Template.Spec.Version)
	spec, errSpec := patchTo("/spec", config.Spec)
	return hooksv1.CanUpdateMachineSetResponse{CommonResponse: success(""), MachineSetPatch: version, BootstrapConfigTemplatePatch: spec},
		errors.Join(errDecode, errVersion, errSpec)
}

func patchTo(path string, value any) (hooksv1.Patch, error) {
	patch, err := json.Marshal([]map[string]any{{"op": "add", "path": path, "value": value}})
	return hooksv1.Patch{PatchType: hooksv1.JSONPatchType, Patch: patch}, err
}
