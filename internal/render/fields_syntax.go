package render

// Syntax describes the values of a field for which admission gives an error or a warning. A test of admission compares
// the rows with its cases.
type Syntax struct {
	// Fields are JSON paths in the spec, or parts of such paths.
	Fields []string
	// Parts are the keys or subfields that the row is about, none for the whole field.
	Parts            []string
	Refused, Warning string
}

// Syntaxes returns the rules for the values of all fields that have a syntax.
func Syntaxes() []Syntax { return append(nodeSyntaxes(), componentSyntaxes()...) }

func nodeSyntaxes() []Syntax {
	return []Syntax{
		{
			Fields:  []string{"nodeLabels"},
			Refused: "invalid keys and values; keys in `kubernetes.io` and `k8s.io` that a kubelet must not set",
		},
		{
			Fields:  []string{"nodeTaints"},
			Refused: "anything but `key[=value]:Effect`; the same key and effect twice; commas with RKE2 1.32 and later",
			Warning: "a dash at the end; commas with an earlier or unknown release",
		},
		{Fields: []string{"machineTemplate.spec.taints"}, Refused: "invalid keys; keys that Cluster API reserves"},
		{Fields: []string{"nodeAnnotations"}, Warning: "invalid keys"},
		{Fields: []string{"nodeName"}, Refused: "not a DNS name", Warning: "more than 63 characters"},
		{Fields: []string{"registrationAddress"}, Refused: "not a host; a scheme or a port, because nodes join at port 9345"},
		{
			Fields:  []string{"bindAddress", "advertiseAddress", "clusterDNS"},
			Refused: "not an IP address; `clusterDNS` takes a list with commas, without spaces",
			Warning: "a loopback, link-local or multicast `advertiseAddress`",
		},
		{
			Fields: []string{"extraConfig"}, Parts: []string{"node-ip", "node-external-ip", "bind-address"},
			Refused: "not an IP address; spaces around a comma",
		},
		{Fields: []string{"clusterDomain"}, Refused: "characters that no DNS name has", Warning: "other invalid names"},
		{Fields: []string{"tlsSan"}, Refused: "not ASCII", Warning: "not a host, for example a URL"},
		{Fields: []string{"serviceNodePortRange", "loadBalancerPort"}, Refused: "invalid ranges and ports"},
		{Fields: []string{"containerRuntimeEndpoint"}, Refused: "not a local socket", Warning: "a relative path"},
		{Fields: []string{"cloudProviderName"}, Refused: "missing with `cloudProviderConfigMap`", Warning: "unknown names"},
		{Fields: []string{"airGappedChecksum"}, Refused: "not a SHA-256 checksum"},
		{Fields: []string{"install"}, Parts: []string{"scriptURL", "artifactURL", "channelURL"}, Refused: "not a URL"},
		{Fields: []string{"s3.endpoint", "s3.bucket"}, Refused: "not a host, for example a URL; not the name of a bucket"},
		{Fields: []string{"rollout.order"}, Refused: "anything but a 32-bit integer or `unlimited`"},
		{Fields: []string{"rollout.inPlace.extraPaths"}, Refused: "not an absolute path; the root directory"},
		{
			Fields:  []string{"files"},
			Refused: "a [removed flag or feature gate](../admission.md#removed-flags-and-feature-gates) in a configuration file",
			Warning: "an invalid `owner`",
		},
		{Fields: []string{"mirrors"}, Parts: []string{"rewrite"}, Warning: "not a regular expression of Go"},
		{Fields: []string{"snapshotter", "ntp.servers", "podSecurityAdmissionConfigFile"}, Warning: "unknown or invalid values"},
	}
}

func componentSyntaxes() []Syntax {
	return []Syntax{
		{Fields: []string{"runtimeImage", "pauseImage", "overrideImage", "systemDefaultRegistry"}, Refused: "invalid references; a scheme"},
		{
			Fields:  []string{"extraArgs"},
			Refused: "anything but `[--]name[=value]`; invalid `feature-gates`; the kubelet's `node-labels` and `register-with-taints`, as above",
			Warning: "several arguments in one item",
		},
		{
			Fields:  []string{"etcd.customConfig.extraArgs"},
			Refused: "a value that etcd [can't read or refuses](#arguments-of-etcd)", Warning: "no `=`; a name that etcd ignores",
		},
		{Fields: []string{"extraEnv"}, Refused: "names that a Pod can't have", Warning: "for the kubelet, names that systemd ignores"},
		{
			Fields:  []string{"extraMounts"},
			Refused: "an empty path; `..` on the host; the same target twice; an unknown type",
			Warning: "mounts that RKE2 ignores; a relative path on the host",
		},
		{
			Fields:  []string{"extraConfig"},
			Parts:   []string{"control-plane-resource-requests", "control-plane-resource-limits", "control-plane-probe-configuration"},
			Refused: "anything but `name=value`; a value of a probe that is no whole number from 0",
			Warning: "an invalid quantity, such as `1GB`; an unknown name; a space around a name",
		},
		{Fields: []string{"backupConfig.retention"}, Refused: "not a number", Warning: "a negative number"},
		{
			Fields:  []string{"scheduleCron", "snapshotName", "s3.region", "s3.folder"},
			Warning: "invalid values",
		},
	}
}

// ManagedKey contains patterns of keys that extraConfig can't have, with the advice of the error.
type ManagedKey struct {
	Patterns []string
	Advice   string
}

// ManagedKeys returns the keys that Drover's decisions depend on.
func ManagedKeys() []ManagedKey {
	var keys []ManagedKey
	for _, managed := range managedKeys {
		keys = append(keys, ManagedKey{managed.patterns, managed.advice})
	}
	return keys
}

// ClosedLists returns the lists to which extraConfig can't append.
func ClosedLists() []string { return closedLists }
