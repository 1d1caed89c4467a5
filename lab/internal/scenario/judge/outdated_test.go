package judge

import "testing"

// allAtA gives the spec and the three servers the configuration A.
const allAtA = " part-desired::config=A part-recorded:a:config=A part-recorded:b:config=A part-recorded:c:config=A " + later

const toA, toB = " part-desired::config=A ", " part-desired::config=B "

func TestAMachineIsComparedWithTheSpec(t *testing.T) {
	const deleted, surge = later + " machine-deleting:a ", " machine-created:d part-recorded:d:config=B node-ready:d "
	const upgrade = " part-desired::version=v1.37.0 "
	expect(t, RuleDeleted, map[string]string{
		"another configuration":       allAtA + toB + deleted,
		"the revert may be unseen":    allAtA + toB + toA + "machine-deleting:a",
		"changed in place, set back":  allAtA + toB + "part-recorded:a:config=B" + toA + deleted,
		"set back during the restart": allAtA + toB + "change-step:a:Switch" + toA + deleted,
		"the server of the change":    allAtA + toB + surge + toA + later + "machine-deleting:d",
		"the kubelet is old":          "kubelet-runs:a:v1.36.3" + upgrade + "part-recorded:a:version=v1.37.0" + deleted,
		"an unhealthy surplus server": allAtA + toB + surge + toA + "node-not-ready:a" + deleted,
	}, map[string]string{
		"changed and set back":         allAtA + toB + toA + deleted,
		"the wrong one after a revert": allAtA + toB + surge + toA + deleted,
		"changed in place":             allAtA + toB + "part-recorded:a:config=B" + deleted,
		"upgraded on the host":         upgrade + "kubelet-runs:a:v1.37.0" + deleted,
		"only a reboot is desired":     allAtA + "part-desired::reboot=now" + deleted,
		"only the mode has changed":    allAtA + "part-desired::mode=Prefer" + deleted,
		"only workers have changed":    "worker/part-desired::version=v1.37.0" + deleted,
	})
	for events, want := range map[string]int{allAtA: 0, allAtA + toB + toA: 0, allAtA + toB + "part-recorded:a:config=B": 2} {
		if got := Outdated(run(events)); len(got) != want {
			t.Errorf("%s: got %q", events, got)
		}
	}
}
