package rotation

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/input/effective"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/workload/supervisor"
)

// keyFile is the API server's encryption configuration, and stageFile its KeyState, in RKE2's data directory.
const (
	keyFile   = "server/cred/encryption-config.json"
	stageFile = "server/cred/encryption-state.json"
)

// The encryption providers.
const (
	aescbc    = "aescbc"
	secretbox = "secretbox"
	identity  = "identity"
)

// checkKeys needs two lists from the API server and one request to a supervisor.
func (c Caller) checkKeys(ctx context.Context, s *scope.Scope) Plan {
	if why := keysRefusedBySpec(s); why != "" {
		return c.refusedPlan(why)
	}
	v, err := c.viewKeys(ctx, s, func(supervisor.KeyState) bool { return false })
	if err != nil {
		return c.unansweredPlan(s, err)
	}
	if why := keysRefusedByFile(s, v.stored); why != "" {
		return c.refusedPlan(why)
	}
	pods, err := v.cluster.ControlPlanePods(ctx)
	if err != nil {
		return c.unknownPlan(err)
	}
	for i := range pods {
		for _, container := range pods[i].Spec.Containers {
			arguments := slices.Concat(container.Command, container.Args)
			if why := keysRefusedByArguments(arguments); why != "" {
				return c.refusedPlan(why)
			}
			if v.stored.Providers[0] == secretbox && len(v.servers) > 1 && slices.ContainsFunc(arguments, disablesGate) {
				return c.refusedPlan("Drover can't protect Secrets during the rotation: remove ValidatingAdmissionPolicy from the API server's disable-admission-plugins first")
			}
		}
	}
	if len(v.strangers) > 0 {
		return c.blockedPlan(v.disagreement(v.strangers[0]))
	}
	calls := []model.Call{model.ReplaceKey}
	behind := []supervisor.Stage(nil)
	if v.stored.Providers[0] == aescbc {
		calls, behind = remainingCalls(v.stored.State.Stage())
	}
	differing := v.differing(v.servers)
	for _, k := range differing {
		if !slices.Contains(behind, k.state.Stage()) {
			return c.blockedPlan(v.disagreement(k))
		}
	}
	// A Node shows which file the server has, but not that the API server has loaded the file. A restart proves both.
	if len(differing) > 0 || !slices.Contains(stagesAtRest, v.stored.State.Stage()) {
		calls = slices.Insert(calls, 0, model.NoCall)
	}
	p := c.planOf(calls...)
	p.Keys = string(v.stored.State)
	return p
}

// remainingCalls returns the calls for aescbc from a stage on, and the stages of servers that only lack a restart. A
// rotation that has begun earlier is completed first. Its key is as old as the snapshot that it may come from, so a
// whole rotation follows.
func remainingCalls(stage supervisor.Stage) (calls []model.Call, behind []supervisor.Stage) {
	whole := []model.Call{model.AddKey, model.UseKey, model.Reencrypt}
	for i, call := range whole {
		if keyCalls[call].after == stage {
			return slices.Concat(whole[i+1:], whole), keyCalls[call].before
		}
	}
	return whole, nil
}

func keysRefusedBySpec(s *scope.Scope) string {
	spec := &s.ControlPlane.Spec
	if why := refusedByRelease(s, version.Version.ServesStoredKeys, "does not report which encryption keys the datastore has"); why != "" {
		return why
	}
	if spec.ServerConfig.ExternalDatastoreSecret != nil {
		return "RKE2 does not report which encryption keys an external datastore has: use rke2 secrets-encrypt on the servers"
	}
	for _, f := range spec.Files {
		if strings.HasSuffix(f.Path, "/"+keyFile) {
			return "spec.files contains " + keyFile + ", so new servers would start with the previous key: remove the entry first"
		}
	}
	return keysRefusedByArguments(effective.Texts(render.OfServers(spec).Items("kube-apiserver-arg")))
}

// keysRefusedByArguments checks that an API server follows RKE2's key file.
func keysRefusedByArguments(arguments []string) string {
	for _, argument := range arguments {
		switch name, value, _ := strings.Cut(strings.TrimLeft(argument, "-"), "="); {
		case name == "encryption-provider-config" && !strings.HasSuffix(value, "/"+keyFile):
			return "the API server has its own argument encryption-provider-config and does not use RKE2's keys: rotate the keys in that file"
		case name == "encryption-provider-config-automatic-reload" && value == "false":
			return "the API server does not load new keys: remove the argument encryption-provider-config-automatic-reload first"
		}
	}
	return ""
}

// keysRefusedByFile accepts only files as RKE2 writes them. With any other file, RKE2 may remove a key that is in use.
func keysRefusedByFile(s *scope.Scope, stored supervisor.Keys) string {
	providers, stage := stored.Providers, stored.State.Stage()
	hasStandardProviders := slices.Equal(providers, []string{aescbc, identity}) || slices.Equal(providers, []string{secretbox, identity})
	switch {
	case stored.State == "" && len(providers) == 0, len(providers) > 0 && providers[0] == identity:
		return "the encryption of Secrets is off: run rke2 secrets-encrypt enable as RKE2's documentation describes"
	case len(providers) == 3 && slices.Contains(providers, aescbc) && slices.Contains(providers, secretbox):
		return "the cluster has keys for both aescbc and secretbox: complete the change of the provider with rke2 secrets-encrypt rotate-keys"
	case len(stored.Names) == 0 || !hasStandardProviders:
		return keyFile + " is not a file that RKE2 can rotate: the providers must be aescbc or secretbox, and then identity"
	}
	if e := s.ControlPlane.Spec.ServerConfig.SecretsEncryption; e != nil && e.Provider != "" && string(e.Provider) != providers[0] {
		return fmt.Sprintf("the cluster encrypts with %s, and serverConfig.secretsEncryption.provider is %s: "+
			"change the provider with rke2 secrets-encrypt rotate-keys first", providers[0], e.Provider)
	}
	canResume := providers[0] == aescbc && (stage == supervisor.StagePrepare || stage == supervisor.StageRotate)
	if !slices.Contains(stagesAtRest, stage) && !canResume {
		return fmt.Sprintf("the encryption keys are in the stage %.32q, from which RKE2 can't continue with %s", stage, providers[0])
	}
	return ""
}
