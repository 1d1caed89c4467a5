package explorer

import (
	"testing"

	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/test/support/need"
)

// rebooting returns a control plane at rest whose hosts and worker have to reboot.
func rebooting(servers int, faults ...environment.Fault) Options {
	o := inPlace(servers, environment.Never, faults...)
	o.AtRest = true
	o.Reboot = true
	o.Worker = environment.WorkerAwaitsReboot
	return o
}

func renewingWorker() Options {
	o := inPlace(1, environment.Prefer)
	o.Worker = environment.WorkerAwaitsRenewal
	return o
}

// withGroups adds two groups of workers that follow the servers.
func withGroups(o Options) Options {
	o.Worker = environment.TwoGroupsDue
	return o
}

func TestWorkersFollowTheServers(t *testing.T) {
	for _, o := range []Options{
		inPlace(1, environment.Prefer), inPlace(3, environment.Never), gated(withSchedule(inPlace(3, environment.Prefer))),
		withoutHealthCheck(inPlace(1, environment.Prefer, environment.BadChange)), withoutHealthCheck(rollingBack(environment.BadChange)),
		inPlace(3, environment.Prefer, environment.HostFailure), renewing(withSchedule(inPlace(1, environment.Prefer))),
	} {
		mustHoldInPlace(t, withGroups(o))
	}
}

func TestARestoreAfterABadChange(t *testing.T) {
	mustHoldInPlace(t, withoutHealthCheck(inPlace(1, environment.Prefer, environment.BadChange, environment.RestoreRequest)))
}

func restoringOnHost(servers int, faults ...environment.Fault) Options {
	return inPlace(servers, environment.Prefer, append(faults, environment.HostRestoreRequest)...)
}

func rollingBack(faults ...environment.Fault) Options {
	o := minorChange(inPlace(1, environment.Prefer, faults...))
	o.RestoreOnFailure = true
	return o
}

func TestRebootsAndRestoresOnHost(t *testing.T) {
	for _, o := range []Options{
		rebooting(1), rebooting(2), rebooting(3), gated(withSchedule(rebooting(3))), withVirtualIP(rebooting(3)), withSchedule(renewingWorker()),
		rebooting(3, environment.HostFailure), restoringOnHost(1), restoringOnHost(3), rollingBack(environment.ScaleUp, environment.ScaleUp),
	} {
		mustHoldInPlace(t, o)
	}
}

func renewing(o Options) Options {
	o.Renewal = true
	return o
}

func rollingBackItself() Options {
	o := rollingBack()
	o.ManagesItself = true
	return o
}

func TestNoWaitOfAChangeHidesARenewal(t *testing.T) {
	badChange := func(servers int) Options {
		return withoutHealthCheck(inPlace(servers, environment.Prefer, environment.BadChange))
	}
	needsHost := inPlace(3, environment.Require)
	needsHost.NeedReplacement = 1
	worker := badChange(1)
	worker.Worker = environment.WorkerAwaitsRenewal
	mustHoldInPlace(t, worker)
	blockedServer := renewing(inPlace(1, environment.Prefer, environment.TaskFailure))
	blockedServer.Worker = environment.WorkerAwaitsRenewal
	mustHoldInPlace(t, blockedServer)
	for _, o := range []Options{
		badChange(1), badChange(3), withoutHealthCheck(rollingBack(environment.BadChange)), rollingBackItself(), needsHost,
		inPlace(3, environment.Prefer, environment.TaskFailure), withSchedule(badChange(1)), withSchedule(inPlace(3, environment.Prefer)),
	} {
		mustHoldInPlace(t, renewing(o))
	}
}

func TestSingleServerAndAnyFault(t *testing.T) {
	need.Time(t)
	for _, all := range [][]Options{RebootFaults(1), RollbackFaults(), HostRestoreFaults(1), RenewalFaults(1), GroupFaults(1)} {
		for _, o := range all {
			mustHoldInPlace(t, o)
		}
	}
}
