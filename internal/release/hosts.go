package release

func hostChanges() []Change {
	// An argument overrides the files.
	allowsCgroupV1 := Condition{
		Keys: []string{KubeletFile, kubelet}, LastOf: flag("fail-cgroupv1") + "(=|$)|^failCgroupV1=", Pattern: "=" + no + "$",
	}
	rows := []Change{
		{
			Since: minor(35), When: []Condition{has(Cgroup, "^1$")}, Unless: []Condition{allowsCgroupV1}, Effect: NoStart,
			If:      "if a host has cgroup v1, as SLE Micro 5 and Rocky Linux 8 have by default",
			Problem: "the kubelet of Kubernetes 1.35 and later does not start with cgroup v1",
			Advice:  "boot the host with systemd.unified_cgroup_hierarchy=1, or add fail-cgroupv1=false to agentConfig.kubelet.extraArgs",
			Source:  "k8s.io/kubernetes: pkg/kubelet/apis/config, FailCgroupV1",
		},
		{
			Since: Start{{31, 12, 0}, {32, 8, 0}, {33, 4, 0}}, AtUpgrade: true,
			When:    []Condition{lists("cni", "cilium"), has(Kernel, `^([0-4]\.|5\.[0-9]\.)`)},
			Unless:  []Condition{has(Kernel, `\.el8`)},
			Problem: "Cilium 1.18 and later need Linux 5.10, or the kernel of RHEL 8", Advice: "upgrade the kernel first",
			Source: "rancher/rke2: charts/chart_versions.yaml; the system requirements of Cilium",
		},
		{
			Since: Start{{31, 14, 2}, {32, 11, 0}, {33, 7, 0}, {34, 3, 0}}, AtUpgrade: true, Servers: true,
			When:    []Condition{lists("cni", "calico")},
			Problem: "users report that Calico 3.31 and later crash on processors below x86-64-v2, such as qemu64 and kvm64",
			Advice:  "check that /proc/cpuinfo of each host lists sse4_2",
			Source:  "rancher/rke2: charts/chart_versions.yaml; projectcalico/calico: issues 10207 and 11352",
		},
		{
			Since: minor(38), AtUpgrade: true,
			When:    []Condition{isSet("container-runtime-endpoint"), has(Runtime, `^containerd://1\.`)},
			Problem: "Kubernetes 1.38 is to end the support of containerd 1", Advice: "upgrade the containerd of the host first",
			Source: "kubernetes/kubernetes: pull request 139121",
		},
	}
	for i := range rows {
		rows[i].Area = Hosts
	}
	return rows
}
