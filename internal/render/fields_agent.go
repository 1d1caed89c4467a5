package render

import "slices"

const exceptArguments = "except [some arguments](#arguments)"

// agentFields returns the fields of agentConfig.
func agentFields() []Field {
	key := func(name string, keys ...string) Field {
		return Field{Path: "agentConfig." + name, Roles: everyNode, Keys: keys}
	}
	dataDir := key("dataDir", "data-dir")
	dataDir.Note = "all paths in `<data-dir>` depend on this field"
	dataDir.Tests = []string{"TestCAFiles"}
	nodeName := key("nodeName", "node-name")
	nodeName.Roles = []Role{FirstServer, Worker}
	nodeName.Note = "a constant name is used only if no other machine has the same name; an expression such as `{{ ds.meta_data.local_hostname }}` is used by every node"
	nodeName.Tests = []string{"TestInstanceData", "TestConstantNodeName"}
	resolvConf := key("resolvConf", "resolv-conf")
	resolvConf.Files = []string{resolvConfPath}
	credentials := key("imageCredentialProviderConfigMap", "image-credential-provider-config", "image-credential-provider-bin-dir")
	credentials.Files = []string{credentialConfigPath}
	profile := key("cisProfile", "profile")
	profile.Files = []string{ScriptPath}
	profile.Note = "the script prepares the machine; cis-1.23 is replaced by its current name cis"
	profile.Tests = []string{"TestProfile", "TestScript"}
	extra := Field{
		Path: extraConfigField, Roles: everyNode, Elsewhere: "keys of config.yaml that have no field",
		Note: "see [the rules](#keys-of-extraconfig)", Tests: []string{"TestExtraConfig", "TestExtraConfigFindings"},
	}
	return slices.Concat([]Field{
		dataDir.with(Replace, "the data stay in the previous directory"),
		key("nodeLabels", "node-label").with(Replace, "RKE2 never removes a label"),
		key("nodeTaints", "node-taint").with(Replace, atRegistration), nodeName.with(Replace, atRegistration),
		key("containerRuntimeEndpoint", "container-runtime-endpoint").with(Replace, ofContainers),
		key("snapshotter", "snapshotter").with(Replace, ofContainers), profile.with(Replace, "the first boot prepares the host"),
		key("podSecurityAdmissionConfigFile", "pod-security-admission-config-file").with(InPlace, ""),
		// Before resolvConf: the refusal of a key in extraConfig names the first field, and the key takes a path.
		key("resolvConfPath", "resolv-conf").with(InPlace, "running pods keep the previous content"),
		resolvConf.with(InPlace, "running pods keep the previous content"), credentials.with(InPlace, ""),
		key("protectKernelDefaults", "protect-kernel-defaults").with(Replace, "a missing kernel setting would show only after a reboot"),
		key("systemDefaultRegistry", "system-default-registry").with(InPlace, ""),
		key("enableContainerdSElinux", "selinux").with(Replace, ofContainers),
		key("kubeletPath", "kubelet-path").with(InPlace, ""), key("runtimeImage", "runtime-image").with(InPlace, ""),
		key("loadBalancerPort", "lb-server-port").with(Replace, "running pods keep the previous port"),
		key("kubelet.extraArgs", "kubelet-arg").with(InPlace, exceptArguments),
		extra.with(InPlace, "except [some keys](#keys)"),
	}, kubeletFields(), componentFields("agentConfig.kubeProxy", "kube-proxy", "kube-proxy-arg", everyNode), machineFields())
}

// kubeletFields returns the fields for which RKE2 has no option.
func kubeletFields() []Field {
	return []Field{
		{
			Path: "agentConfig.kubelet.extraEnv", Roles: everyNode,
			Files: []string{"/etc/systemd/system/rke2-<service>.service.d/50-kubelet-environment.conf"},
			Note:  "environment of the RKE2 service, which starts the kubelet", Update: InPlace,
		},
		{
			Path: "agentConfig.kubelet.extraMounts", Elsewhere: "nowhere, with a warning",
			Note: "the kubelet is a host process", Tests: []string{"TestWarnings"}, Update: InPlace, Why: noEffect,
		},
		{
			Path: "agentConfig.kubelet.overrideImage", Elsewhere: "nowhere, with a warning",
			Note: "use kubeletPath or runtimeImage", Tests: []string{"TestWarnings"}, Update: InPlace, Why: noEffect,
		},
		{
			Path: "agentConfig.nodeAnnotations", Roles: onlyWorker, Files: []string{ScriptPath}, Update: Replace, Why: firstBoot,
			Note:  "set on the Node at first boot, with the kubelet's credentials",
			Tests: []string{"TestScript", "TestWorkerAnnotatesItsNode (internal/bootstrap)"},
		},
		{
			Path: "agentConfig.nodeAnnotations", Roles: allServers, Elsewhere: "the Node, kept in sync by the control-plane controller",
			Tests: []string{"TestNodeAnnotations (internal/controlplane/upkeep)"}, Update: InPlace, Why: "in every mode, without a restart",
		},
	}
}

// machineFields returns the fields about the machine and the format of the data.
func machineFields() []Field {
	const (
		clock    = "`ntp` of the cloud-config; in Ignition files `" + chronyPath + "`, `" + timesyncdPath + "` and chronyd's unit"
		userData = "top-level keys of the cloud-config"
	)
	return []Field{
		{
			Path: "agentConfig.ntp.servers", Roles: everyNode, Elsewhere: clock, Tests: []string{"TestNTP", "TestIgnitionClock"},
			Update: Replace, Why: firstBoot,
		},
		{
			Path: "agentConfig.ntp.enabled", Roles: everyNode, Elsewhere: clock, Note: "defaults to true if servers are set",
			Tests: []string{"TestNTP", "TestIgnitionClock"}, Update: Replace, Why: firstBoot,
		},
		{
			Path: "agentConfig.airGapped", Roles: everyNode, Files: []string{ScriptPath}, Tests: []string{"TestScript"},
			Update: InPlace, Why: sourceOnly,
		},
		{
			Path: "agentConfig.airGappedChecksum", Roles: everyNode, Files: []string{ScriptPath}, Note: "with airGapped only",
			Tests: []string{"TestScript"}, Update: InPlace, Why: sourceOnly,
		},
		installField("scriptURL", "defaults to https://get.rke2.io"),
		installField("scriptChecksum", ""), installField("artifactURL", "with airGapped also the source of the image archives").with(InPlace, sourceOnly), installField("channelURL", ""),
		installField("method", "").with(Replace, "a host keeps its kind of installation"),
		proxyField("httpProxy", ""), proxyField("httpsProxy", ""),
		proxyField("noProxy", "with httpProxy or httpsProxy only; Drover adds the addresses of the cluster"),
		{
			Path: "agentConfig.format", Roles: everyNode, Elsewhere: "format of the bootstrap data",
			Tests: []string{"TestGolden", "TestIgnitionGolden"}, Update: Replace, Why: firstBoot,
		},
		{
			Path: "agentConfig.additionalUserData.config", Roles: everyNode, Elsewhere: userData + "; merged into an Ignition config",
			Note: "write_files, runcmd and ntp of a cloud-config are ignored", Tests: []string{"TestAdditionalUserData", "TestIgnitionUserConfig"},
			Update: Replace, Why: firstBoot,
		},
		{
			Path: "agentConfig.additionalUserData.data", Roles: everyNode, Elsewhere: userData,
			Note: "cloud-config only, without write_files, runcmd and ntp; a warning with Ignition", Tests: []string{"TestAdditionalUserData"},
			Update: Replace, Why: firstBoot,
		},
		{
			Path: "agentConfig.additionalUserData.strict", Roles: everyNode, Elsewhere: "validation of config",
			Note: "Ignition only", Tests: []string{"TestStrictChangesNoCloudConfig", "TestIgnitionStrict"}, Update: InPlace, Why: noEffect,
		},
	}
}

// componentFields returns the fields of a component for which RKE2 has all four
// options.
func componentFields(path, name, argKey string, roles []Role) []Field {
	rows := all(InPlace, "", []Field{
		{Path: path + ".extraArgs", Roles: roles, Keys: []string{argKey}},
		{Path: path + ".extraEnv", Roles: roles, Keys: []string{name + "-extra-env"}},
		{Path: path + ".extraMounts", Roles: roles, Keys: []string{name + "-extra-mount"}},
		{Path: path + ".overrideImage", Roles: roles, Keys: []string{name + "-image"}},
	}...)
	if len(fixedArguments[argKey]) > 0 {
		rows[0].Why = exceptArguments
	}
	return rows
}

func installField(name, note string) Field {
	return Field{
		Path: "agentConfig.install." + name, Roles: everyNode, Files: []string{ScriptPath}, Note: note,
		Tests: []string{"TestScript"}, Update: InPlace, Why: noEffect,
	}
}

func proxyField(name, note string) Field {
	return Field{
		Path: "agentConfig.proxy." + name, Roles: everyNode, Note: note, Tests: []string{"TestProxy"},
		Files:  []string{ScriptPath, "/etc/systemd/system/rke2-<service>.service.d/" + proxyDropIn + ".conf"},
		Update: Replace, Why: "the file contains the addresses at which the node has joined",
	}
}
