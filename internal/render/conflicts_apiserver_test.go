package render

import (
	"testing"

	. "github.com/onsi/gomega"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

func TestArgumentsOfTheAPIServerThatConflict(t *testing.T) {
	const (
		key       = "kube-apiserver-arg="
		config    = "authentication-config=/etc/authn.yaml"
		oidc      = "oidc-issuer-url=https://id.example.org,oidc-client-id=k"
		anonymous = "anonymous: {enabled: true}"
		edits     = "Config: {preRKE2Commands: [sed -i /anon/d /etc/authn.yaml]}"
	)
	for _, c := range []struct{ arguments, file, more, want string }{
		{config, anonymous, "", ""},
		{oidc + ",anonymous-auth=true", anonymous, "", ""},
		{config + ",--oidc_groups_claim=g", "jwt: []", "", "fatal: both oidc-groups-claim and authentication-config"},
		{config + ",oidc-client-id=", "", "", "fatal: both oidc-client-id"},
		{config + ",authentication-config=," + oidc, "", "", ""},
		{"oidc-issuer-url=https://id.example.org", "", "", "fatal: set both"},
		{"oidc-groups-claim=g", "", "Version: {Minor: 28}", "warning: set both"},
		{"oidc-client-id=k", "", "Config: {preRKE2Commands: ['add kube-apiserver-arg+']}", "warning: set both"},

		{config + ",anonymous-auth=false", anonymous, "", "fatal: both anonymous-auth and the key anonymous"},
		{config + ",anonymous-auth=false", "jwt: []\nanonymous:", "", ""},
		{config + ",anonymous-auth=false", "", "", "warning: if the file"},
		{config + ",anonymous-auth=false", anonymous, edits, "warning: both anonymous-auth"},
		{"authentication-config=/in/authn.yaml,anonymous-auth", anonymous, "Server: {kubeAPIServer: {extraMounts: {/etc: '/in:ro'}}}", "fatal: both anonymous-auth"},
		{config, anonymous, "Version: {Minor: 32, Patch: 4}", "fatal: RKE2's own argument anonymous-auth"},
		{config, anonymous, "Version: {Minor: 33, Patch: 0}", "fatal: RKE2's own argument anonymous-auth"},
		{config, anonymous, "Version: {Minor: 32, Patch: 5}", ""},
		{config, anonymous, "Version: {Minor: 31}", "warning: RKE2's own argument"},
		{config, "jwt: []", "Version: {Minor: 32, Patch: 4}", ""},
		{"authentication_config=/etc/authn.yaml", anonymous, "", "fatal: write authentication-config=PATH"},

		{"authorization-config=/a", "", "", ""},
		{"authorization-config=/a,authorization-mode=RBAC", "", "", "fatal: both authorization-mode and"},
		{"authorization-config=/a,authorization-webhook-version=v1", "", "", "fatal: both authorization-webhook-version and"},
		{"authorization-config=/a", "", "Version: {Minor: 33, Patch: 0}", "fatal: RKE2's own argument authorization-mode"},
		{"authorization-mode+=Webhook,authorization-webhook-config-file=/a", "", "", ""},
		{"authorization-webhook-config-file=/a", "", "", "fatal: without the mode Webhook"},
		{"authorization-mode=ABAC", "", "", "fatal: without authorization-policy-file"},

		{"admission-control=AlwaysPullImages", "", "", "fatal: both admission-control"},
		{"enable-admission-plugins=AlwaysPullImages,disable-admission-plugins=AlwaysPullImages", "", "", "fatal: from one list"},
		{"disable-admission-plugins=NodeRestriction", "", "", "fatal: RKE2 enables NodeRestriction"},
		{"enable-admission-plugins=AlwaysPullImages,disable-admission-plugins=NodeRestriction", "", "", ""},
		{"service-account-signing-endpoint=@a", "", "", "warning: which RKE2 also sets"},
		{"service-account-signing-endpoint=@a,service-account-key-file=/a", "", "", "fatal: which RKE2 also sets"},
	} {
		for _, notation := range []string{inField, inExtraConfig, inFile} {
			t.Run(notation+" "+c.arguments, func(t *testing.T) {
				in := withKeys(t, notation, key+c.arguments, c.more)
				if c.file != "" {
					addFile(&in, "/etc/authn.yaml", c.file)
				}
				expectConflicts(t, in, c.want)
			})
		}
	}
}

func TestJinjaMayChooseBetweenArguments(t *testing.T) {
	in := Input{Role: FirstServer}
	in.Server.KubeAPIServer = &bootstrapv1.ComponentConfig{ExtraArgs: []string{
		"authentication-config={% if v1.region %}/etc/authn.yaml{% endif %}", "oidc-client-id=k",
	}}
	expectConflicts(t, in, "warning: both oidc-client-id")
}

func TestIPv6FirstWithoutNodeIPMayStopTheServer(t *testing.T) {
	const reversed = "cluster-cidr=fd00:45::/56,10.45.0.0/16 service-cidr=fd00:46::/112,10.46.0.0/16 cluster-dns=10.9.9.9"
	g, in := NewWithT(t), withKeys(t, inField, reversed, "")
	g.Expect(FatalConflicts(in)).To(BeEmpty())
	g.Expect(PossibleStartFailures(in)).To(ConsistOf(HaveField("Text", ContainSubstring("set node-ip"))))
	in = withKeys(t, inField, reversed+" node-ip=fd00::1,192.0.2.1", "")
	g.Expect(PossibleStartFailures(in)).To(BeEmpty())
}
