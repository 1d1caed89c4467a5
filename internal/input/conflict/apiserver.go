package conflict

import (
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v2"

	"github.com/drover-project/drover/internal/input/effective"
	"github.com/drover-project/drover/internal/input/yamlsize"
)

// Arguments of kube-apiserver.
const (
	authenticationConfig = "authentication-config"
	authorizationConfig  = "authorization-config"
	authorizationMode    = "authorization-mode"
	anonymousAuth        = "anonymous-auth"
	enabledPlugins       = "enable-admission-plugins"
)

var (
	oidcArguments = []string{
		"oidc-issuer-url", "oidc-client-id", "oidc-ca-file", "oidc-username-claim", "oidc-username-prefix", "oidc-groups-claim",
		"oidc-groups-prefix", "oidc-signing-algs", "oidc-required-claim",
	}
	authorizationArguments = []string{
		authorizationMode, "authorization-webhook-config-file", "authorization-webhook-version",
		"authorization-webhook-cache-authorized-ttl", "authorization-webhook-cache-unauthorized-ttl",
	}
)

// apiServer finds the arguments that exclude or need each other (kubernetes/kubernetes: pkg/kubeapiserver/options, and
// pkg/controlplane/apiserver/options). Some of them come from RKE2 (k3s-io/k3s: pkg/daemons/control, apiServer).
func (c *checker) apiServer() {
	r := c.reading(apiServerArgs)
	// A block of Jinja may choose between two arguments.
	r.guesses = slices.ContainsFunc(c.Config.Items(apiServerArgs), func(item effective.Item) bool { return strings.Contains(item.Text, "{%") })
	r.authentication()
	r.authorization()
	r.admission()
	r.signingEndpoint()
}

// argument returns an argument of kube-apiserver. The text is empty if the argument is not set.
func (c *checker) argument(name string) effective.Item {
	item, _ := c.Config.Argument(apiServerArgs, name)
	return item
}

// excludes refuses the others beside an argument, also with an empty value.
func (r rule) excludes(name, advice string, others ...string) {
	for _, other := range others {
		if item, isSet := r.Config.Argument(apiServerArgs, other); isSet {
			r.refuse(item.Field, "kube-apiserver does not start with both %s and %s: %s", other, name, advice)
		}
	}
}

// unlessAdded returns the rule for a conflict that a further argument would end.
func (r rule) unlessAdded() rule {
	hasUnknownName := slices.ContainsFunc(r.Config.Items(apiServerArgs), func(item effective.Item) bool {
		name, _ := effective.Split(item.Text)
		return item.Expression && strings.Contains(name, "{")
	})
	mayBeAdded := len(r.Config.Unread) > 0 || r.Scripts.Mention(apiServerArgs)
	r.guesses = r.guesses || hasUnknownName || mayBeAdded
	return r
}

func (r rule) authentication() {
	config := r.argument(authenticationConfig)
	if config.Text == "" {
		r.oidc()
		return
	}
	// The help of the flag says otherwise, but the content of the file does not matter.
	r.excludes(authenticationConfig, "move the oidc-* arguments into the file, as an item of jwt", oidcArguments...)

	flag, isSet := r.Config.Argument(apiServerArgs, anonymousAuth)
	f, isOfSpec := r.file(r.hostPath(config.Text))
	if !isOfSpec || f.Unknown {
		if isSet {
			r.doubt(flag.Field, "kube-apiserver does not start if the file of %s has the key anonymous: keep only one of the two", authenticationConfig)
		}
		return
	}
	var content struct {
		Anonymous any `yaml:"anonymous"`
	}
	if !yamlsize.Fits(f.Text) || yaml.Unmarshal([]byte(f.Text), &content) != nil || content.Anonymous == nil {
		return
	}
	r.guesses = r.guesses || r.Scripts.MayEdit(path.Base(f.Path))
	if isSet {
		r.refuse(flag.Field, "kube-apiserver does not start with both %s and the key anonymous in the file of %s: remove the argument", anonymousAuth, authenticationConfig)
		return
	}
	r.besideOwnArgument(authenticationConfig, anonymousAuth, "the key anonymous in the file of "+authenticationConfig)
}

func (r rule) oidc() {
	at := slices.IndexFunc(oidcArguments, func(name string) bool { return r.hasArgument(apiServerArgs, name) })
	issuer, client := r.argument(oidcArguments[0]).Text, r.argument(oidcArguments[1]).Text
	if at < 0 || (issuer != "" && client != "") {
		return
	}
	r = r.unlessAdded()
	// Earlier releases ignore the other arguments.
	r.guesses = r.guesses || (issuer+client == "" && r.Minor < 30)
	r.refuse(r.argument(oidcArguments[at]).Field, "kube-apiserver does not start with an oidc-* argument unless %s and %s have values: "+
		"set both, or remove all", oidcArguments[0], oidcArguments[1])
}

// hostPath returns where the host has a file of the API server's container.
func (c *checker) hostPath(inContainer string) string {
	inContainer = path.Clean(inContainer)
	found, longest := inContainer, 0
	for _, mount := range c.Config.Items("kube-apiserver-extra-mount") {
		source, rest, _ := strings.Cut(mount.Text, ":")
		target, _, _ := strings.Cut(rest, ":")
		if below, isBelow := strings.CutPrefix(inContainer+"/", path.Clean(target)+"/"); isBelow && len(target) > longest {
			found, longest = path.Join(source, below), len(target)
		}
	}
	return found
}

// besideOwnArgument reports a file that excludes an argument of RKE2. RKE2 leaves its argument out since 1.32.5 and
// 1.33.1, but only for the usual spelling of the file's argument.
func (r rule) besideOwnArgument(config, own, what string) {
	isRecognized := slices.ContainsFunc(r.Config.Items(apiServerArgs), func(item effective.Item) bool {
		return strings.HasPrefix(strings.TrimPrefix(item.Text, "--"), config+"=")
	})
	isEarlier := r.Minor != 0 && slices.Compare([]int{r.Minor, r.Patch}, []int{32, 5}) < 0
	const conflict = "kube-apiserver does not start with both %s and RKE2's own argument %s: "
	switch field := r.argument(config).Field; {
	case !isRecognized:
		r.refuse(field, conflict+"write %s=PATH, so that RKE2 leaves its argument out", what, own, config)
	case isEarlier, r.Minor == 33 && r.Patch == 0:
		// Late patches of older minor versions may have the change too.
		r.guesses = r.guesses || r.Minor < 32
		r.refuse(field, conflict+"use RKE2 1.32.5, 1.33.1 or later, which leaves its argument out", what, own)
	}
}

func (r rule) authorization() {
	if r.argument(authorizationConfig).Text != "" {
		r.excludes(authorizationConfig, "move the setting into the file", authorizationArguments...)
		if !r.hasArgument(apiServerArgs, authorizationMode) {
			r.besideOwnArgument(authorizationConfig, authorizationMode, authorizationConfig)
		}
		return
	}
	modes := r.listOf(authorizationMode)
	if hasExpression(modes) {
		return
	}
	for _, pair := range [][2]string{{"Webhook", "authorization-webhook-config-file"}, {"ABAC", "authorization-policy-file"}} {
		mode, file := pair[0], r.argument(pair[1])
		switch at := slices.Index(effective.Texts(modes), mode); {
		case at >= 0 && file.Text == "":
			r.unlessAdded().refuse(modes[at].Field, "kube-apiserver does not start with the mode %s without %s: add the argument, or remove the mode", mode, pair[1])
		case at < 0 && file.Text != "":
			r.unlessAdded().refuse(file.Field, "kube-apiserver does not start with %s without the mode %s: add %s=Node,RBAC,%[2]s", pair[1], mode, authorizationMode)
		}
	}
}

// listOf returns the values of an argument that is a list, and may be repeated.
func (c *checker) listOf(name string) []effective.Item {
	var out []effective.Item
	for _, item := range c.Config.Items(apiServerArgs) {
		if given, values := effective.Split(item.Text); given == name {
			for item.Text = range strings.SplitSeq(values, ",") {
				out = append(out, item)
			}
		}
	}
	return out
}

func (r rule) admission() {
	if item := r.argument("admission-control"); item.Text != "" {
		r.refuse(item.Field, "kube-apiserver does not start with both admission-control and RKE2's own argument %s: use %[1]s", enabledPlugins)
	}
	enabled := effective.Texts(r.listOf(enabledPlugins))
	for _, plugin := range r.listOf("disable-admission-plugins") {
		switch {
		case plugin.Expression || plugin.Text == "":
		case slices.Contains(enabled, plugin.Text):
			r.refuse(plugin.Field, "kube-apiserver does not start with a plugin that is also in %s: remove the plugin from one list", enabledPlugins)
		case len(enabled) == 0 && plugin.Text == "NodeRestriction":
			r.unlessAdded().refuse(plugin.Field, "kube-apiserver does not start, because RKE2 enables NodeRestriction: keep the plugin, or set %s without it", enabledPlugins)
		}
	}
}

// signingEndpoint is not certain about RKE2's own keys, which a later release may leave out.
func (r rule) signingEndpoint() {
	const name = "service-account-signing-endpoint"
	endpoint := r.argument(name)
	if endpoint.Text == "" {
		return
	}
	r.guesses = r.guesses || r.argument("service-account-signing-key-file").Text+r.argument("service-account-key-file").Text == ""
	r.refuse(endpoint.Field, "kube-apiserver does not start with %s beside service-account-signing-key-file or service-account-key-file, "+
		"which RKE2 also sets: remove %[1]s", name)
}
