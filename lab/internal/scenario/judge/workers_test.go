package judge

import (
	"strings"
	"testing"
	"time"
)

const (
	oneWorker = ` worker/replicas-set::1 worker/part-desired::version=v1.36.3 machine-created:w:worker kubelet-runs:w:v1.36.3
		node-ready:w pod-running:w ` + later
	workerPatch = " worker/part-desired::version=v1.36.4 " + later
)

func TestAWorkerIsDrained(t *testing.T) {
	const deleted, released = " deletion-asked:w machine-deleting:w ", " machine-step:w:WaitingForInfrastructureDeletion= "
	expect(t, RuleWorkerDrained, map[string]string{
		"in order":        oneWorker + deleted + "pod-gone:w" + released + "machine-gone:w",
		"the host is off": oneWorker + "fault-began:w" + deleted + released,
	}, map[string]string{
		"no drain":            oneWorker + deleted + "machine-gone:w",
		"the pod still stops": oneWorker + deleted + "pod-terminating:w" + released + "pod-gone:w machine-gone:w",
		"after a restore":     oneWorker + "budget-set::0 restore-confirmed" + deleted + released,
	})
}

func TestAWorkerChangesOnlyForAReason(t *testing.T) {
	const deleted, restart = " machine-deleting:w ", " change-step:w:Switch program-down:w "
	const rebooted = " part-desired::reboot=now pod-gone:w " + restart + " host-rebooted:w change-step:w:none "
	expect(t, RuleWorkerKept, map[string]string{
		"marked":            oneWorker + "machine-marked:w" + deleted,
		"scaled down":       oneWorker + "worker/replicas-set::0" + deleted,
		"replaced":          oneWorker + workerPatch + deleted,
		"upgraded in place": oneWorker + workerPatch + "part-recorded:w:version=v1.36.4" + restart,
		"beside a server":   oneWorker + workerPatch + "change-step:a:Switch" + restart,
		"two requests":      oneWorker + rebooted + rebooted,
		"a rotation":        oneWorker + "rotation-step:r:Workers=w,Switch program-down:w",
		"a fault":           oneWorker + "fault-began:w program-down:w",
	}, map[string]string{
		"deleted":                 oneWorker + deleted,
		"deleted for the servers": oneWorker + "servers-redefined replicas-set::0" + deleted,
		"deleted by a restore":    oneWorker + "restore-confirmed" + deleted,
		"deleted after a change":  oneWorker + workerPatch + "kubelet-runs:w:v1.36.4" + deleted,
		"restarted":               oneWorker + restart,
		"before its rotation":     oneWorker + "rotation-step:r:Workers=w,Prepare program-down:w",
		"after the rotation":      oneWorker + "rotation-step:r:Workers=w,Switch rotation-step:r:Completed program-down:w",
		"restarted twice":         oneWorker + workerPatch + restart + "kubelet-runs:w:v1.36.4 change-step:w:none" + restart,
		"rebooted twice":          oneWorker + rebooted + restart,
		"newer than the request":  "part-desired::reboot=now" + oneWorker + restart,
		"stopped without record":  oneWorker + workerPatch + "program-down:w",
	})
}

func TestNoWorkerIsNewerThanAServer(t *testing.T) {
	const two, third, worker = " kubelet-runs:a:v1.37.0 kubelet-runs:b:v1.37.0 ", " kubelet-runs:c:v1.37.0 ", " kubelet-runs:w:v1.37.0 "
	expect(t, RuleSkew, map[string]string{
		"after all servers":   oneWorker + two + third + worker,
		"a patch":             oneWorker + "kubelet-runs:w:v1.36.4",
		"the old server left": oneWorker + two + "deletion-asked:c machine-deleting:c pod-gone:c member-gone:c" + worker,
	}, map[string]string{
		"before the last server": oneWorker + two + worker + third,
		"an old server joins":    oneWorker + two + third + worker + "machine-created:d member-added:d",
	})
}

func TestAMinorVersionAndARebootNeedADrain(t *testing.T) {
	const restart, minor = " kubelet-runs:a:v1.36.3 change-step:a:Switch ", " kubelet-runs:a:v1.37.0 "
	const alone = " deletion-asked:b machine-deleting:b deletion-asked:c machine-deleting:c "
	expect(t, RuleRestartDrained, map[string]string{
		"drained":       "draining-step pod-terminating:a pod-gone:a" + restart + minor,
		"a patch":       restart + "kubelet-runs:a:v1.36.4",
		"the only Node": alone + restart + minor,
		"a power loss":  restart + "fault-began:a fault-ended:a lease-renewed:a host-rebooted:a",
	}, map[string]string{
		"a minor version": restart + minor,
		"drained late":    restart + "pod-gone:a" + minor,
		"a reboot":        restart + "host-rebooted:a",
		"beside a worker": oneWorker + alone + restart + minor,
		"a worker":        oneWorker + "part-desired::reboot=now change-step:w:Switch host-rebooted:w",
	})
	expect(t, RuleDrainedInPlace, nil, map[string]string{"a replacement": "draining-step machine-created:d"})
}

func TestWorkersAndServersConvergeEachForThemselves(t *testing.T) {
	goal := Goal{Since: start.Add(time.Minute * 5 / 2), Servers: 1, Workers: 2, Stall: time.Minute}
	for words, ok := range map[string]bool{
		strings.Repeat(" machine-created:w:worker", 5):                          true,
		strings.Repeat(" machine-created:w:worker", 6):                          false,
		strings.Repeat(" machine-created:d", 4):                                 false,
		"machine-created:w:worker" + strings.Repeat(" change-step:w:Switch", 6): false,
	} {
		events := run(later + words)
		if got := goal.Converges(events, nil, endOf(events)); got.OK != ok {
			t.Errorf("%s: %+v", words, got)
		}
	}
}
