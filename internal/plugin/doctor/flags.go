package doctor

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/internal/input/duration"
	"github.com/drover-project/drover/internal/plugin/check"
)

// managerFlags are the flags of a manager that matter to teams, with the defaults of the manager.
type managerFlags struct {
	namespace, fleetLabel, clientCA string
	cloudRole                       []string
	references                      crossnamespace.Allowed
	rollouts, webhookPort           int
	soak                            time.Duration
	extension                       bool
}

// flagsOf parses the command line of a manager as the manager does. The error means that the values are unknown.
func flagsOf(d appsv1.Deployment) (managerFlags, error) {
	var m managerFlags
	f := pflag.NewFlagSet("", pflag.ContinueOnError)
	f.SetOutput(io.Discard)
	f.ParseErrorsAllowlist.UnknownFlags = true
	f.StringVar(&m.namespace, "namespace", "", "")
	f.StringVar(&m.fleetLabel, "fleet-label", "", "")
	f.StringVar(&m.clientCA, "runtime-extension-client-ca-file", "", "")
	f.StringSliceVar(&m.cloudRole, "allow-cloud-role", []string{"*"}, "")
	f.VarPF(&m.references, crossnamespace.Flag, "", "").NoOptDefVal = "true"
	f.IntVar(&m.rollouts, "max-concurrent-rollouts", 0, "")
	f.IntVar(&m.webhookPort, "webhook-port", 9443, "")
	f.DurationVar(&m.soak, "wave-soak-time", 0, "")
	f.BoolVar(&m.extension, "runtime-extension", false, "")
	duration.UseIn(f)

	container := managerOf(d)
	var variables []string
	for _, v := range container.Env {
		if v.ValueFrom == nil {
			variables = append(variables, "$("+v.Name+")", v.Value)
		}
	}
	expand := strings.NewReplacer(variables...)
	args := slices.Concat(container.Command, container.Args)
	for n := range args {
		args[n] = expand.Replace(args[n])
	}
	err := f.ParseAll(args, func(flag *pflag.Flag, value string) error {
		if strings.Contains(value, "$(") {
			return fmt.Errorf("--%s has a variable whose value is not in the Deployment", flag.Name)
		}
		return f.Set(flag.Name, value)
	})
	m.fleetLabel = strings.TrimSpace(m.fleetLabel)
	return m, err
}

// eachManager returns the findings about the flags of all managers of the providers.
func (i *installation) eachManager(providers []string, judge func(managerFlags) []check.Finding) []check.Finding {
	if i.unread != nil {
		return unknown(listDeployments, i.unread)
	}
	var findings []check.Finding
	for _, provider := range providers {
		managers := i.ours(provider)
		if len(managers) == 0 {
			findings = append(findings, found(check.Unknown, "", "no manager of the provider %s is found", provider)...)
		}
		for _, d := range managers {
			if flags, err := flagsOf(d); err != nil {
				findings = append(findings, unknown("read the flags of Deployment "+d.Namespace+"/"+d.Name, err)...)
			} else {
				findings = append(findings, judge(flags)...)
			}
		}
	}
	// One open manager is enough, so the others do not say that the same thing is closed.
	open := slices.DeleteFunc(slices.Clone(findings), func(f check.Finding) bool { return f.Result == check.Passed })
	return slices.Compact(orElse(open, findings))
}
