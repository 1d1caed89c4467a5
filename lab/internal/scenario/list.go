package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/lab/internal/scenario/cases/adoption"
	"github.com/drover-project/drover/lab/internal/scenario/cases/drift"
	"github.com/drover-project/drover/lab/internal/scenario/cases/endpoint"
	"github.com/drover-project/drover/lab/internal/scenario/cases/failure"
	"github.com/drover-project/drover/lab/internal/scenario/cases/inplace"
	"github.com/drover-project/drover/lab/internal/scenario/cases/install"
	"github.com/drover-project/drover/lab/internal/scenario/cases/lifecycle"
	"github.com/drover-project/drover/lab/internal/scenario/cases/metal3"
	"github.com/drover-project/drover/lab/internal/scenario/cases/move"
	"github.com/drover-project/drover/lab/internal/scenario/cases/network"
	"github.com/drover-project/drover/lab/internal/scenario/cases/pool"
	"github.com/drover-project/drover/lab/internal/scenario/cases/quickstart"
	"github.com/drover-project/drover/lab/internal/scenario/cases/restore"
	"github.com/drover-project/drover/lab/internal/scenario/cases/rollout"
	"github.com/drover-project/drover/lab/internal/scenario/cases/rotation"
	"github.com/drover-project/drover/lab/internal/scenario/cases/scripted"
	"github.com/drover-project/drover/lab/internal/scenario/cases/site"
	"github.com/drover-project/drover/lab/internal/scenario/cases/snapshot"
	"github.com/drover-project/drover/lab/internal/scenario/cases/sshhosts"
	"github.com/drover-project/drover/lab/internal/scenario/cases/teams"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// All returns the scenarios in the order of their runs. The longest scenarios come early, so that others run at the
// same time.
func All() []harness.Scenario {
	return []harness.Scenario{
		rotation.Keys, rotation.Token, rotation.Certificates,
		rollout.FoundingBug, adoption.Takeover, move.Cluster, move.SelfHosted, move.SelfHostedSingle, rollout.ClusterClassUpgrade,
		scripted.BadChangeSurgeZero, scripted.BadChangeReverted,
		inplace.Three, inplace.PowerLoss, inplace.ManagerKilled, inplace.Workers, inplace.FailedWorker, inplace.BadFlag, inplace.HealthGate, inplace.WaitingUpgrade,
		rotation.KeysSingle, rotation.KeysUnsaved, rotation.Secretbox, rotation.CertificatesSingle, rotation.TokenSingle, rotation.TokenAdopted,
		rotation.Three, inplace.PatchThree, rotation.One, metal3.Upgrade,
		rollout.CanaryStopsFleet, rollout.FleetHalts, rollout.MaintenanceWindow, move.InRollout, move.Stopped,
		move.RestoredStale, move.Restored,
		rollout.WorkersFollow, restore.WithWorkers, scripted.RestoreWhileWorkerDrains, restore.OntoWorkerHost,
		rollout.WorkersWhileWaiting, rollout.WorkersWhileWaitingClass, rollout.MistypedVersion,
		site.RebootThree, site.MinorRollsBack, site.RestoreLocal, site.RollbackOnSmallDisk, site.RebootSingle, site.WorkerCertificates,
		sshhosts.Guide, teams.Two,
		endpoint.KubeVIP, endpoint.KubeVIPInPlace, endpoint.KubeVIPStatic, endpoint.AddressStays,
		endpoint.Moved, endpoint.WorkerStranded,
		drift.EtcdFullOfThree, drift.EtcdFull, drift.NewAddressOfThree, drift.NewAddress, drift.Renamed,
		pool.UsedHost, pool.InheritedNode,
		lifecycle.Steady, lifecycle.DeleteCluster, failure.ServerReboots, failure.ManagerKilled, failure.EtcdBroken,
		scripted.AllDeleted, scripted.SurgeZero, rollout.Scale313, scripted.ManagerUpgraded,
		rollout.FoundingBugControl, failure.ClockSkew, failure.SpecErrorAndFailedServer,
		failure.SlowDisk, scripted.HostKilledDraining, failure.NodeDeletedRunning, scripted.NodeDeletedLeaving,
		endpoint.Blackhole, failure.HostKilledRemoved, failure.UnhealthyReplaced,
		rollout.PausedMidRemoval, lifecycle.ExternalDatastore, failure.HostUnreported, rollout.LegacyEtcd,
		failure.FixedNames, quickstart.Page, rollout.SingleServerReplace, install.Release, lifecycle.IgnitionBoot,
		rotation.RestoreBesideGit, restore.RollsBack, restore.SameHost, snapshot.Scheduled,
		restore.AfterQuorumLoss, restore.KilledHalfway, restore.IntoNewManagement, restore.WrongToken, restore.ResetByHand, snapshot.BeforeUpgrade,
		endpoint.BehindHAProxy, metal3.InPlace,
		inplace.Failed, inplace.UpgradedByAnotherTool, inplace.Single,
		scripted.OnlyServerDeleted, scripted.OnlyServerUnhealthy, scripted.VoterWithoutNode,
	}
}

// listed returns All, and the scenarios that run only on published releases.
func listed() []harness.Scenario { return slices.Concat(All(), onlyOnReleases) }

// Find returns the scenarios with these names.
func Find(names ...string) ([]harness.Scenario, error) {
	all := listed()
	var out []harness.Scenario
	for _, name := range names {
		i := slices.IndexFunc(all, func(s harness.Scenario) bool { return s.Name == name })
		if i < 0 {
			var known []string
			for _, s := range all {
				known = append(known, s.Name)
			}
			return nil, fmt.Errorf("no scenario is called %q; there are: %s", name, strings.Join(known, ", "))
		}
		out = append(out, all[i])
	}
	return out, nil
}

// onlyOnReleases are the scenarios that need published releases, or that repeat steps of longer scenarios for them.
var onlyOnReleases = []harness.Scenario{inplace.Minor, inplace.MinorReplace, inplace.AirGap,
	rotation.RotateAndRestore, inplace.CISProfile, network.InPlace, network.Replace}
