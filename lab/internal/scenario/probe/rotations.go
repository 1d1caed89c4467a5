package probe

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"strings"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// rotationRecord is what the probes read of the record of a rotation. The record lacks the counters and IDs that each
// new attempt changes.
type rotationRecord struct {
	Phase    string
	Rotation struct {
		Round   int
		Step    string
		Attempt struct {
			Machine  string
			Answered bool
		}
		Worker struct{ Node, Step, State string }
	}
}

// FollowRotations notes each new state in the records of a cluster's rotations, until ctx ends. A state that comes
// back is not noted again, so a rotation has a limited number of events. After its end, all states are new again.
func FollowRotations(ctx context.Context, c client.WithWatch, cluster client.ObjectKey, log *timeline.Log) {
	known := rotationStates{}
	go follow(ctx, c, &corev1.SecretList{}, func(s seen[*corev1.Secret]) {
		if e, is := rotationEvent(s.now); is && known.add(e) {
			log.Append(e)
		}
	}, client.InNamespace(cluster.Namespace), client.MatchingLabels{clusterv1.ClusterNameLabel: cluster.Name})
}

type rotationStates map[timeline.Event]bool

// add reports whether a state is new.
func (known rotationStates) add(e timeline.Event) bool {
	if known[e] {
		return false
	}
	if e.EndsRotation() {
		maps.DeleteFunc(known, func(state timeline.Event, _ bool) bool { return state.Rotation == e.Rotation })
	}
	known[e] = true
	return true
}

// rotationEvent returns false for a Secret that is not the record of a rotation.
func rotationEvent(secret *corev1.Secret) (timeline.Event, bool) {
	var record rotationRecord
	name, is := strings.CutSuffix(secret.Name, "-rotation")
	if !is || json.Unmarshal(secret.Data["record"], &record) != nil {
		return timeline.Event{}, false
	}
	r := record.Rotation
	e := timeline.Event{Kind: timeline.RotationStep, Rotation: name, Object: record.Phase}
	if record.Phase != "Verified" && record.Phase != "Started" {
		return e, true
	}
	e.Object, e.Round, e.Machine = r.Step, r.Round+1, r.Attempt.Machine
	if r.Attempt.Answered {
		e.Detail = timeline.CallAnswered
	}
	if r.Worker.Node != "" {
		e.Detail = strings.TrimSpace(fmt.Sprintf("%s %s %s", r.Worker.Node, r.Worker.Step, r.Worker.State))
	}
	return e, true
}
