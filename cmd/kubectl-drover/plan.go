package main

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/internal/plugin/manifest"
)

// planning holds the flags of plan.
type planning struct {
	clusterFlags
	proposal inspect.Proposal
}

func planHelp() string {
	return help(`List the steps of a change in advance, by Machine: a dry run of a rollout. Without flags, the
command lists the remaining steps of the current change, restore or rotation. It changes nothing.

The planner is that of the manager. Cluster API, the infrastructure provider, RKE2 and etcd are a
model without failures. New Machines are called new-1, new-2 and so on. RKE2 may remove fewer etcd
members itself than the plan says. Drover then removes these members through another voter.

Waits:
The first line says whether you are needed. If the planner itself would wait for you, the steps end
there. After a confirmation or a line BLOCKED, the steps go on as if you had acted. If admission
would refuse the change, the plan shows the reason.

Before the steps, the plan names what the rollout waits for now: a hold, a window, a wave, a rollout
slot or a health check. A line BLOCKED is a wait that needs you: a failing health check, a stop by a
canary, or what "kubectl drover status" reports. With -o json, these waits are in the key "gates".

If no maintenance window is open, the plan names the next opening, and lists all steps as if that
window stayed open. The plugin does not know the manager's limit of concurrent rollouts, so the plan
shows the wait for a rollout slot only if the rollout already waits for one.

Changes in place:
If changes in place are enabled, or with --in-place or -f, the plan begins with what happens to each
server: "in place", "replaced", "removed" or "not changed". For the last three, the lines "because"
give the reasons. With -o json, these facts are in the key "servers".

The plan assumes that a running restart succeeds, and stops at a change that is blocked, reverted,
failed or overdue. A renewal for certificatesExpiryDays is listed as a change in place, also after a
revert. A change
that has no effect on a host needs no restart, although the plan lists one.

Manifests:
-f, -k and -R read files as "kubectl apply" does, each of at most 8 MiB. Together, the files must
contain the RKE2ControlPlane once, in v1beta2 or v1beta1. The other flags take precedence.

- The plan merges the manifest as "kubectl apply" does. An omitted field stays, unless the last
  "kubectl apply" has set it. To remove any field, set it to null.
- A new infrastructure template in the manifest counts as created. Other objects are ignored, so
  create new Secrets and ConfigMaps first.
- The API server checks the control plane in a dry run, but not the other objects. If you may not
  patch the control plane, the plan checks only unknown fields and the rules of Drover's webhook,
  and warns.`, exitCodes(map[int]string{
		0:              "In the end, the control plane matches the spec.",
		exitFailure:    "The command has failed.",
		exitInProgress: "The steps end at a wait that does not need you yet, such as a server that starts, or at an action whose effect the plan does not know.",
		exitBlocked:    "The change is refused, a line says BLOCKED, or a step needs you or your confirmation.",
	}))
}

func planCommand() *cobra.Command {
	p := &planning{}
	var c *cobra.Command
	var files manifest.Files
	var replicas int32
	c = p.command(&cobra.Command{
		Use:   "plan CLUSTER",
		Short: "List the steps of a change in advance",
		Long:  planHelp(),
		Example: "  kubectl drover plan prod -n shop --version v1.36.3+rke2r1\n  kubectl drover plan prod --replicas 5\n" +
			"  kubectl drover plan prod --version v1.36.3+rke2r1 --in-place Prefer\n  kubectl drover plan prod -f prod.yaml\n  kubectl drover plan prod",
	}, func(ctx context.Context, s *inspect.Session, out io.Writer) error {
		if c.Flags().Changed("replicas") {
			p.proposal.Replicas = &replicas
		}
		if p.proposal.Version != "" {
			v, err := parseVersion(p.proposal.Version)
			if err != nil {
				return err
			}
			p.proposal.Version = v.String()
		}
		if !files.IsEmpty() {
			var err error
			if p.proposal.Manifest, err = files.Read(ctx, c.InOrStdin()); err != nil {
				return err
			}
		}
		return p.run(ctx, s, out)
	})
	c.Flags().StringVar(&p.proposal.Version, "version", "", "New RKE2 version (spec.version)")
	c.Flags().Int32Var(&replicas, "replicas", 0, "New number of servers (spec.replicas)")
	c.Flags().StringVar(&p.proposal.InPlace, "in-place", "", "New mode of changes in place (spec.rollout.inPlace.mode): Never, Prefer or Require")
	addFiles(c.Flags(), &files, "the changed RKE2ControlPlane")
	return c
}

func (p *planning) run(ctx context.Context, s *inspect.Session, out io.Writer) error {
	result, err := s.Plan(ctx, p.proposal)
	if err != nil {
		return lacking(fmt.Errorf("failed to plan: %w", err), s.Lacking())
	}
	if err := p.output.write(out, outlookWithPreviousKeys(result)); err != nil {
		return err
	}
	return outcome(explain.StateOf(result.Answer()))
}
