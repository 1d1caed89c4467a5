package teams

import (
	"context"
	"errors"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// The namespaces of the teams.
const troubledName, busyName = "team-a", "team-b"

// Two is the scenario two-teams.
var Two = harness.Scenario{
	Name: "two-teams",
	Purpose: "Helm installs Drover as the page about a shared management cluster says, and users have only its roles. One team has " +
		"a broken canary, a hanging cluster, a kubeconfig that names a file, and ten slow dry runs. Meanwhile the other team " +
		"upgrades in waves and restores, and sees nothing of the first.",
	Programs: map[string]string{"bash": "bash", "nsenter": "util-linux"},
	Helm:     true,
	Setup:    harness.Setup{Nodes: harness.ManagerNodes, S3: true},
	Plugin:   true,
	Pages:    []string{"docs/multi-tenancy.md"},
	Play:     play,
}

func play(ctx context.Context, r *harness.Run) {
	management := r.NewInstallation(harness.Must(r.Lab.LocalManagementKubeconfig(ctx, "")))
	err := harness.Attempt(func() {
		platform := install(ctx, management)
		var mocked []string
		for _, name := range mockedClusters {
			mocked = append(mocked, troubledName+"/"+name)
		}
		saveTrace := r.TraceInstalledManager(ctx, mocked...)
		share(ctx, platform)
		management.CheckLogs(ctx)
		saveTrace(ctx)
	})
	harness.Require(errors.Join(err, management.KeepLogs(ctx)))
}

func share(ctx context.Context, p *platform) {
	a, b := &troubledTeam{team: p.addTeam(ctx, troubledName)}, &busyTeam{team: p.addTeam(ctx, busyName)}
	p.checkDoctor(ctx)
	p.checkPage()
	ctx, endWatch := b.watchFor(ctx, a.names())
	defer endWatch()

	a.apply(ctx)
	b.apply(ctx)
	a.awaitClusters(ctx)
	b.awaitClusters(ctx)
	checkRights(ctx, p, b.team, a.team)

	a.hangCluster(ctx)
	a.startDryRuns(ctx)
	a.nameFile(ctx)
	a.breakCanary(ctx)

	b.upgrade(ctx)
	b.restore(ctx)
	b.checkViewer(ctx)

	a.checkStillTroubled(ctx)
	a.checkViewer(ctx)
	a.deleteDryRuns(ctx)
}
