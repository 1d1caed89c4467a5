package judge

import (
	"testing"
	"time"
)

func TestARolloutWaitsForAFailingCheck(t *testing.T) {
	const fails, created, restart = allAtA + " workload-broken::idle ", " machine-created:d ", " change-step:a:Announce "
	const repair = " deletion-asked:a machine-deleting:a "
	const reverted = allAtA + toB + "part-recorded:a:config=B workload-broken" + later + toA
	expect(t, RuleChecks, map[string]string{
		"healed":              fails + toB + "workload-healed" + created,
		"decided before":      allAtA + toB + "workload-broken" + created,
		"a server is ended":   allAtA + toB + created + "workload-broken" + later + "machine-deleting:a",
		"a deleted server":    fails + toB + repair + created,
		"a marked server":     fails + toB + "machine-marked:a" + created,
		"an unhealthy server": fails + toB + "node-not-ready:a" + restart,
		"a scale up":          fails + toB + "replicas-set::4" + created,
		"a worker":            fails + toB + "machine-created:w:worker",
		"a rotation":          fails + "outage-accepted:r rotation-step:r:Restart" + restart,
		"a revert":            reverted + restart + "slot-released",
	}, map[string]string{
		"a surge":                    fails + toB + created,
		"no surge":                   fails + toB + "machine-deleting:a",
		"in place":                   fails + toB + restart,
		"a reboot":                   fails + "part-desired::reboot=now" + restart,
		"the second server":          allAtA + toB + "part-recorded:b:config=B workload-broken" + later + restart,
		"the end":                    allAtA + toB + "workload-broken" + later + "slot-released",
		"after a repair":             fails + toB + repair + created + "node-ready:d machine-created:e",
		"a repair with a minor":      fails + repair + "machine-created:d:v1.37.0",
		"back to what no server had": fails + toB + "part-desired::config=C" + toB + restart,
		"a change after a revert":    reverted + "part-desired::config=C" + restart,
	})
}

func TestARepairDoesNotWaitForACheck(t *testing.T) {
	goal, events := Goal{Since: start.Add(2 * time.Minute), Servers: 3, Stall: time.Minute}, run("workload-broken machine-deleting:a")
	open, late := []string{"a is not replaced"}, endOf(events).Add(2*time.Minute)
	if !goal.Repairs(events, open, endOf(events)).OK || !goal.Repairs(events, nil, late).OK || goal.Repairs(events, open, late).OK {
		t.Error("only an open repair without progress may fail")
	}
}
