package probe

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

func TestChangesOfTheSpec(t *testing.T) {
	spec := func(replicas int64, version string, surge int64) map[string]any {
		return map[string]any{"replicas": replicas, "version": version, "rolloutStrategy": map[string]any{"maxSurge": surge}}
	}
	first := spec(3, "old", 1)
	for name, tc := range map[string]struct {
		before, now map[string]any
		want        []timeline.Event
	}{
		"the first spec": {nil, first, []timeline.Event{{Kind: timeline.ReplicasSet, Detail: "3"}}},
		"replicas":       {first, spec(1, "old", 1), []timeline.Event{{Kind: timeline.ReplicasSet, Detail: "1"}}},
		"the surge":      {first, spec(3, "old", 0), nil},
		"the version":    {first, spec(3, "new", 1), []timeline.Event{{Kind: timeline.ServersRedefined}}},
	} {
		if got := specEvents(tc.before, tc.now); !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestTheMarkOfAHealthCheckComesBeforeTheDeletion(t *testing.T) {
	now := &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{DeletionTimestamp: new(metav1.Now())}}
	now.Status.Conditions = []metav1.Condition{{Type: clusterv1.MachineHealthCheckSucceededCondition, Status: metav1.ConditionFalse}}
	want := []timeline.Event{{Kind: timeline.MachineMarked}, {Kind: timeline.MachineDeleting}}
	if got := machineEvents(&clusterv1.Machine{}, now, false); !slices.Equal(got, want) {
		t.Errorf("got %v", got)
	}
}

func TestASecondRunOfARotationIsNoted(t *testing.T) {
	round := timeline.Event{Kind: timeline.RotationStep, Rotation: "r", Object: timeline.RotationPrepare, Round: 1}
	end := timeline.Event{Kind: timeline.RotationStep, Rotation: "r", Object: timeline.RotationCompleted}
	known := rotationStates{}
	got := []bool{known.add(round), known.add(round), known.add(end), known.add(end), known.add(round)}
	if !slices.Equal(got, []bool{true, false, true, false, true}) {
		t.Errorf("got %v", got)
	}
}
