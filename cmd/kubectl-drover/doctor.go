package main

import (
	"cmp"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"

	"github.com/drover-project/drover/internal/buildinfo"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/doctor"
	"github.com/drover-project/drover/internal/plugin/readonly"
)

const webhookPatience = 30 * time.Second

func doctorHelp() string {
	return help(`Verify the installation of Drover in the management cluster. The command changes nothing: it reads,
and creates two templates in a dry run, in the namespace of -n. Versions come from the tags of the
images, and Deployments are found by the labels of clusterctl.

A second table lists what is open if teams share the management cluster. Those checks do not change
the exit code. In JSON, they have their own result below the key sharing.`,
		termList("Checks", doctor.Terms()), termList("Checks for sharing", doctor.SharingTerms()), exitCodes(map[int]string{
			0:           "No check is blocked or unknown. There may be warnings.",
			exitFailure: "The command has failed.",
			exitBlocked: "The installation has a fault.",
			exitUnknown: "No fault is found, but a check is unknown, for example without a permission.",
		}))
}

func doctorCommand() *cobra.Command {
	var a access
	var o output
	c := &cobra.Command{
		Use:     "doctor",
		Short:   "Verify the installation of Drover",
		Long:    doctorHelp(),
		Example: "  kubectl drover doctor",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.check(); err != nil {
				return err
			}
			config, key, err := a.load("")
			if err != nil {
				return err
			}
			d, err := newDoctor(config, key.Namespace)
			if err != nil {
				return err
			}
			report, err := d.Examine(cmd.Context())
			if err != nil {
				return err
			}
			return cmp.Or(o.write(cmd.OutOrStdout(), report), map[check.Result]error{check.Blocked: errBlocked, check.Unknown: errUnknown}[report.Result])
		},
	}
	a.add(c.Flags())
	o.add(c.Flags())
	return c
}

func newDoctor(config *rest.Config, namespace string) (doctor.Doctor, error) {
	// The API server waits 10 seconds for each webhook that does not respond.
	config.Timeout = cmp.Or(config.Timeout, 3*readonly.CallTimeout)
	writer, _, err := newWriter(config)
	if err != nil {
		return doctor.Doctor{}, err
	}
	server, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return doctor.Doctor{}, fmt.Errorf("failed to create a client of the management cluster: %w", err)
	}
	return doctor.Doctor{Client: writer, Server: server, Namespace: namespace, Plugin: buildinfo.Get().Version, Patience: webhookPatience}, nil
}
