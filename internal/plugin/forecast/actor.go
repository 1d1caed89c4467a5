package forecast

import "github.com/drover-project/drover/internal/sim/environment"

// Actor is who or what makes an Event happen.
type Actor string

// The actors.
const (
	ByDrover            Actor = "Drover"
	ByMachineController Actor = "core"
	ByInfrastructure    Actor = "infrastructure"
	ByRKE2              Actor = "RKE2"
	ByHost              Actor = "host"
	ByTime              Actor = "time"
	// ByOthers stands for users and all other controllers.
	ByOthers Actor = "others"
)

func actorOf(step environment.Kind) Actor {
	switch step {
	case environment.DeletionBegins, environment.DrainBegins, environment.DrainEnds, environment.DrainGivenUp, environment.DeletionRestarts,
		environment.VolumesRemain, environment.VolumesDetach, environment.HostDeletionBegins, environment.MachineDeleted, environment.NodeRefSet:
		return ByMachineController
	case environment.HostDeleted, environment.HostProvisioned, environment.HostReported:
		return ByInfrastructure
	case environment.StartsCluster, environment.BecomesLearner, environment.MemberStarts, environment.MemberPromoted, environment.NodeRegisters,
		environment.APIResponds, environment.StaticPodsStop, environment.RKE2RemovesMember, environment.NodeDisappears, environment.NodeTurnsReady,
		environment.LeaderElected, environment.ServerStarts, environment.CallBegins, environment.CallEnds:
		return ByRKE2
	case environment.ChangePrepared, environment.ServerStops, environment.HostConfirms, environment.HostReverts, environment.HostGivesUp, environment.ResultRead,
		environment.WorkerReturns:
		return ByHost
	case environment.NodeTurnsUnknown, environment.UnreachableTimeout, environment.LoadBalancerTimeout, environment.RemovalTimeout, environment.UnmatchedTimeout,
		environment.WindowOpens:
		return ByTime
	case environment.HooksRestored, environment.DataAreVerified, environment.SnapshotTaken, environment.PodsEvicted, environment.RotationSnapshotTaken:
		return ByDrover
	default:
		return ByOthers
	}
}
