package judge

import (
	"slices"
	"strings"
	"testing"
)

// later is longer than a watch may lag, and than the provider may overlook a fault.
const later = " note note note note " //nolint:dupword // each word is one event

// expect checks that the events of each case break only the rule, or no rule.
func expect(t *testing.T, rule string, allowed, forbidden map[string]string) {
	t.Helper()
	for name, events := range allowed {
		if got := broken(Final(run(events))); len(got) > 0 {
			t.Errorf("%s: got %q", name, got)
		}
	}
	for name, events := range forbidden {
		if got := broken(Final(run(events))); !slices.Equal(got, []string{rule}) {
			t.Errorf("%s: got %q, want %q", name, got, rule)
		}
	}
}

func TestADeletionNeedsARequest(t *testing.T) {
	const deleted, down = " machine-deleting:a ", " fault-began:a " + later
	expect(t, RuleDeleted, map[string]string{
		"by the operator":                "deletion-asked:a" + deleted,
		"by the operator, a host is off": down + "deletion-asked:a" + deleted,
		"by a health check":              down + "machine-marked:a" + deleted,
		"by a restore":                   down + "restore-confirmed" + deleted,
		"a rollout":                      "servers-redefined" + deleted,
		"the watch of the spec is late":  deleted + "servers-redefined",
		"created during a change":        "servers-redefined machine-created:d deletion-asked:a" + deleted + later + "machine-deleting:d",
		"a scale down":                   "replicas-set::2" + deleted,
		"a scale down that is undone":    "replicas-set::2" + later + "replicas-set::3" + deleted,
		"a spare server":                 "machine-created:d" + later + deleted,
		"two deletions at once":          "machine-created:d deletion-asked:b machine-deleting:b" + deleted,
		"a fault just before":            "servers-redefined fault-began:a" + deleted,
		"a host that is back":            "servers-redefined" + down + "fault-ended:a" + deleted,
		"a deleted Node":                 "servers-redefined fault-began:a:node" + later + deleted,
		"a revert, a host is off":        "spec-broken servers-redefined machine-created:d fault-began:d spec-reverted servers-redefined" + later + "machine-deleting:d",
		"a restart is no longer desired": "servers-redefined" + later + "change-step:a:Switch" + down + "servers-redefined" + deleted,
		"a worker":                       "machine-created:w:worker" + later + "machine-deleting:w",
	}, map[string]string{
		"no cause":                     "changing-step" + deleted,
		"a reboot":                     "changing-step fault-began:a" + deleted + "member-gone:a machine-gone:a",
		"another Machine was chosen":   "deletion-asked:b machine-marked:c" + deleted,
		"the request comes later":      deleted + "deletion-asked:a",
		"the change comes later":       deleted + later + "servers-redefined",
		"a server of the current spec": "servers-redefined deletion-asked:a" + deleted + later + "machine-created:d" + later + "machine-deleting:d",
		"one too many in a scale down": "replicas-set::2 machine-deleting:b" + later + deleted,
		"an earlier scale down":        "replicas-set::2 replicas-set::3" + later + deleted,
		"a worker is no spare server":  "machine-created:w:worker" + deleted,
		"a rollout, a host is off":     "servers-redefined" + down + deleted,
		"a scale down, a host is off":  "replicas-set::2" + down + deleted,
		"a revert before its creation": "spec-reverted" + later + "machine-created:d servers-redefined fault-began:d" + later + "machine-deleting:d",
		"a restart is still desired":   "servers-redefined" + later + "change-step:a:Switch" + down + deleted,
		"the server of a restore":      "restore-confirmed" + deleted + later + "machine-created:d" + later + "machine-deleting:d",
	})
}

func TestARestartKeepsTheQuorumOrHasConfirmation(t *testing.T) {
	leaves := func(server string) string {
		return strings.ReplaceAll(" deletion-asked:X machine-deleting:X pod-terminating:X pod-gone:X member-gone:X machine-gone:X ", "X", server)
	}
	two, restart := leaves("c"), " change-step:a:Switch "
	outage := restart + strings.Repeat(" quorum-missed ", 30) + "quorum-back change-step:a:none"
	expect(t, RuleOutage, map[string]string{
		"one of three voters":        restart,
		"the only voter":             two + leaves("b") + outage,
		"the only voter, a learner":  two + leaves("b") + "member-added:d:learner" + outage,
		"a worker beside two voters": two + "change-step:w:Switch",
		"the member list is late":    two + restart + "member-added:d:voter",
		"an accepted outage":         two + "outage-accepted:r rotation-step:r:Restart" + outage,
		"the record is late":         two + "outage-accepted:r" + restart + "rotation-step:r:Restart",
	}, map[string]string{
		"one of two voters":                two + outage,
		"a short outage":                   two + restart + "quorum-missed quorum-back change-step:a:none",
		"a learner is no third voter":      two + "member-added:d:learner" + outage,
		"a rotation without confirmation":  two + "rotation-step:r:Restart" + outage,
		"confirmation of another rotation": two + "outage-accepted:q rotation-step:r:Restart" + outage,
		"the rotation has ended":           two + "outage-accepted:r rotation-step:r:Restart rotation-step:r:Completed" + outage,
		"confirmation comes later":         two + "rotation-step:r:Restart" + outage + " outage-accepted:r",
	})
}

func TestARotationRunsOnce(t *testing.T) {
	const begins = " rotation-step:r:Prepare "
	expect(t, RuleOnce, map[string]string{
		"canceled, and asked again": begins + "rotation-step:r:Canceled" + begins,
		"another name":              begins + "rotation-step:r:Completed rotation-step:q:Prepare",
	}, map[string]string{
		"completed":  begins + "rotation-step:r:Completed" + begins,
		"superseded": begins + "rotation-step:r:Superseded" + begins,
		"refused":    "rotation-step:r:Refused" + begins,
	})
}
