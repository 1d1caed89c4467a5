package bootstrap

import (
	"net/url"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
	"github.com/drover-project/drover/internal/webhook/admission/reference"
)

// Settings validates the settings of a machine: the references, the values, and whether bootstrap data can be rendered.
// path is the path of the settings in the object. The input contains the known properties of the machine.
func Settings(path *field.Path, machine render.Input, policy reference.Policy) finding.List {
	var l finding.List
	if why := render.Oversize(machine); why != "" {
		l.Refuse(field.Invalid(path, field.OmitValueType{}, why))
		return l
	}
	machine.ClusterUnknown = true
	spec := &machine.Config
	files(&l, path.Child("files"), spec.Files, policy)
	registries(&l, path.Child("privateRegistriesConfig"), &spec.PrivateRegistriesConfig, policy)
	agent := path.Child("agentConfig")
	policy.Object(&l, agent.Child("imageCredentialProviderConfigMap"), reference.ConfigMap, spec.AgentConfig.ImageCredentialProviderConfigMap)
	policy.Object(&l, agent.Child("resolvConf"), reference.ConfigMap, spec.AgentConfig.ResolvConf)
	downloads(&l, agent.Child("install"), &spec.AgentConfig)
	if spec.AgentConfig.Proxy != nil {
		proxy(&l, agent.Child("proxy"), spec.AgentConfig.Proxy)
	}
	checked := values(path, &machine, policy.Template)
	l.Add(checked.found)
	l.Add(checked.unprotected)
	l.Add(Conflicts(path, &machine, policy.Template))
	registriesInFile(&l, path, &machine)
	problems, warnings := render.Check(machine)
	for _, f := range problems {
		isReported := slices.ContainsFunc(checked.found.Errors, func(err *field.Error) bool { return err.Detail == f.Text })
		if !isReported {
			l.Refuse(field.Invalid(path.Child(f.Field), field.OmitValueType{}, f.Text))
		}
	}
	for _, f := range warnings {
		l.Warn(path.Child(f.Field), "%s", f.Text)
	}
	return l
}

func files(l *finding.List, path *field.Path, files []bootstrapv1.File, policy reference.Policy) {
	for i := range files {
		at := path.Index(i)
		source := files[i].ContentFrom
		if source == nil {
			continue
		}
		from := at.Child("contentFrom")
		policy.Key(l, from.Child("secret"), reference.Secret, source.Secret)
		policy.Key(l, from.Child("configMap"), reference.ConfigMap, source.ConfigMap)
	}
}

// proxy validates the proxy settings. Errors do not contain the values, because they can contain a password.
func proxy(l *finding.List, path *field.Path, proxy *bootstrapv1.Proxy) {
	ProxyURL(l, path.Child("httpProxy"), proxy.HTTPProxy)
	ProxyURL(l, path.Child("httpsProxy"), proxy.HTTPSProxy)
	for i, host := range proxy.NoProxy {
		if host == "" || strings.ContainsAny(host, ", \t\n") {
			l.Refuse(field.Invalid(path.Child("noProxy").Index(i), host, "use one host, domain or address range for each entry"))
		}
	}
}

// ProxyURL validates the URL of a proxy, which may be empty. No finding contains the URL.
func ProxyURL(l *finding.List, path *field.Path, value string) {
	if value == "" {
		return
	}
	parsed, err := url.Parse(value)
	if err != nil || parsed.Host == "" || !slices.Contains([]string{"http", "https", "socks5"}, parsed.Scheme) {
		l.Refuse(field.Invalid(path, "(not shown)", "use the URL of a proxy, for example http://proxy.example.org:3128"))
		return
	}
	if _, secret := parsed.User.Password(); secret {
		l.Warn(path, "contains a password, which everyone who can read this object can read: set the variables in the environment file of "+
			"the service instead (/etc/default/rke2-server or rke2-agent), with files[].contentFrom")
	}
}
