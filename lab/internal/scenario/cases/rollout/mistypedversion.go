package rollout

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"time"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// MistypedVersion is the scenario mistyped-version.
var MistypedVersion = harness.Scenario{
	Name: "mistyped-version",
	Purpose: "The plugin upgrades the only server to a version that does not exist. The command that its failure prints " +
		"takes the cluster back, and the original Machine stays.",
	OneServer: true,
	Plugin:    true,
	Play:      playMistypedVersion,
}

// printedUpgrade matches a line that is a whole command, and its arguments.
var printedUpgrade = regexp.MustCompile(`(?m)^ *kubectl drover (upgrade .*)$`)

func playMistypedVersion(ctx context.Context, r *harness.Run) {
	mistyped := strings.Replace(harness.VersionOld, "+", "0+", 1)
	c := r.Create(ctx, harness.Spec{Name: "typo", Servers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60})
	awaitSettled(ctx, c)
	before := harness.Must(c.MachineIdentities(ctx))
	// The plugin watches until the join is late, which takes longer than a request to the lab may by default.
	watching, cancel := context.WithTimeout(ctx, 20*time.Minute)
	defer cancel()
	plugin := r.Plugin(watching, harness.Must(c.Servers(ctx))[0].Spec.InfrastructureRef.Name)
	run := func(what, arguments string, want int) string {
		r.Note("kubectl drover %s", arguments)
		output, code := plugin(arguments)
		r.Step("%s", output)
		if code != want {
			harness.Require(fmt.Errorf("%s has ended with exit code %d instead of %d: %s", what, code, want, output))
		}
		return output
	}
	c.StartClients(ctx)

	const needsOperator = 4
	failure := run("the upgrade", "upgrade typo -n "+harness.Namespace+" --yes --version "+mistyped, needsOperator)
	r.Check("upgrade", "fails because the new server does not join", strings.Contains(failure, "is joining"), "%s", harness.FoundLine(failure, "Needs you"))
	printed := printedUpgrade.FindStringSubmatch(failure)
	if printed == nil {
		harness.Require(fmt.Errorf("the failure names no command that goes back: %s", failure))
	}
	run("the check of the way back", "check typo -n "+harness.Namespace+" --version "+harness.VersionOld, 0)

	began := time.Now()
	output := run("the way back", printed[1], 0)
	r.Figure(timeline.Took("the way back", time.Since(began)))
	r.Check("way back", "ends only when the servers are back", strings.Contains(output, "The servers are back at "+harness.VersionOld), "%s", printed[0])
	c.CheckMachines(ctx, "are the original one when the command ends", before)
	awaitSettled(ctx, c)
	c.WaitComplete(ctx, 1, harness.VersionOld)
	c.Finish(ctx)
	c.DrawPage("A mistyped version is taken back")
}

func awaitSettled(ctx context.Context, c *harness.Cluster) {
	c.WaitNone(ctx, c.Spec.Name+" to settle", func(ctx context.Context) []string {
		if v := verdictOf(ctx, c); v.State != controlplanev1.VerdictSettled {
			return []string{fmt.Sprintf("%s: %s", v.State, v.Message)}
		}
		return nil
	})
}
