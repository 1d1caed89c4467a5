package bootstrapdata

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/workload/supervisor"
)

// madeWith returns the Machine of a server with the given records.
func madeWith(name, registration, serverConfig string, addresses ...clusterv1.MachineAddress) clusterv1.Machine {
	m := clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Name: name, Annotations: map[string]string{
		controlplanev1.RegistrationAnnotation: registration, controlplanev1.ServerConfigurationAnnotation: serverConfig,
	}, Labels: map[string]string{clusterv1.MachineControlPlaneLabel: ""}}}
	m.Status.NodeRef.Name = name
	m.Status.Addresses = addresses
	return m
}

func TestReleaseOfAirGappedWorker(t *testing.T) {
	cp := &controlplanev1.RKE2ControlPlane{Spec: controlplanev1.RKE2ControlPlaneSpec{Version: "v1.34.2+rke2r1"}}
	target := &Target{Machine: &clusterv1.Machine{Spec: clusterv1.MachineSpec{Version: "v1.34.2"}}, Config: &bootstrapv1.RKE2Config{}}
	if got, err := release(target, cp); err == nil {
		t.Errorf("without an image: %s", got)
	}
	target.Config.Spec.AgentConfig.AirGapped = true
	if got, err := release(target, cp); err != nil || got.String() != cp.Spec.Version {
		t.Errorf("%s, %v", got, err)
	}
}

func TestHostToJoinThrough(t *testing.T) {
	const address = controlplanev1.RegistrationAddress
	internal := clusterv1.MachineAddress{Type: clusterv1.MachineInternalIP, Address: "10.0.0.11"}
	for name, test := range map[string]struct {
		method  controlplanev1.RegistrationMethod
		address string
		own     string
		servers []clusterv1.Machine
		want    string
	}{
		"through the endpoint":                        {want: "10.0.0.1", servers: []clusterv1.Machine{madeWith("a", "control-plane-endpoint", "{}")}},
		"all servers know the new name":               {address, "new", "", []clusterv1.Machine{madeWith("a", "address=new", "{}")}, "new"},
		"one server does not know it yet":             {address, "new", "", []clusterv1.Machine{madeWith("a", "address=new", "{}"), madeWith("b", "address=old", "{}")}, "old"},
		"before, it was the endpoint":                 {address, "new", "", []clusterv1.Machine{madeWith("a", "control-plane-endpoint", "{}")}, "10.0.0.1"},
		"before, it was any server":                   {address, "new", "", []clusterv1.Machine{madeWith("a", "internal-first", "{}", internal)}, "10.0.0.11"},
		"the name is among the user's":                {address, "new", "", []clusterv1.Machine{madeWith("a", "address=old", `{"tlsSan":["new"]}`)}, "new"},
		"the name is the endpoint's":                  {address, "10.0.0.1", "", []clusterv1.Machine{madeWith("a", "address=old", "{}")}, "10.0.0.1"},
		"addresses of servers are always in":          {controlplanev1.RegistrationInternalFirst, "", "", []clusterv1.Machine{madeWith("a", "address=old", "{}")}, "10.0.0.99"},
		"nothing on record of a previous server":      {address, "new", "", []clusterv1.Machine{{ObjectMeta: metav1.ObjectMeta{Name: "a"}}}, "new"},
		"the spec changed after the Machine was made": {address, "newer", "address=new", []clusterv1.Machine{madeWith("a", "address=new", "{}")}, "new"},
		"no other server":                             {address, "new", "", nil, "new"},
	} {
		t.Run(name, func(t *testing.T) {
			machine := madeWith("x", test.own, "{}")
			cp := &controlplanev1.RKE2ControlPlane{}
			cp.Spec.RegistrationMethod, cp.Spec.RegistrationAddress = test.method, test.address
			cp.Status.AvailableServerIPs = []string{"10.0.0.99"}
			cluster := &clusterv1.Cluster{}
			cluster.Spec.ControlPlaneEndpoint.Host = "10.0.0.1"
			got, err := registration{
				Target: &Target{Machine: &machine, Cluster: cluster}, controlPlane: cp, servers: test.servers,
			}.host()
			if err != nil || got != test.want {
				t.Errorf("%q, %v; want %q", got, err, test.want)
			}
		})
	}
}

// A joining server first tries the other servers. A server without a Node may have joined a moment ago.
func TestDirectAddresses(t *testing.T) {
	server := func(name, address string) clusterv1.Machine {
		return madeWith(name, "control-plane-endpoint", "{}", clusterv1.MachineAddress{Type: clusterv1.MachineInternalIP, Address: address})
	}
	condition := func(m clusterv1.Machine, kind string) clusterv1.Machine {
		m.Status.Conditions = []metav1.Condition{{Type: kind, Status: metav1.ConditionFalse}}
		return m
	}
	deleted := server("gone", "10.0.0.5")
	deleted.DeletionTimestamp = ptr.To(metav1.Now())
	servers := []clusterv1.Machine{
		condition(server("a", "10.0.0.1"), controlplanev1.MachineUpToDateCondition),
		condition(server("b", "10.0.0.2"), controlplanev1.MachineEtcdMemberHealthyCondition),
		server("c", "10.0.0.3"), madeWith("d", "", "{}"), deleted, server("e", "10.0.0.99"), server("f", "10.0.0.4"),
	}
	servers[len(servers)-1].Status.NodeRef.Name = ""
	for method, want := range map[controlplanev1.RegistrationMethod]string{
		"": "10.0.0.3 10.0.0.1 10.0.0.2 10.0.0.4", "control-plane-endpoint": "10.0.0.3 10.0.0.1 10.0.0.2 10.0.0.4", "address": "", "internal-first": "10.0.0.3 10.0.0.1 10.0.0.2 10.0.0.4", "external-only-ips": "",
	} {
		machine := server("x", "10.0.0.99")
		delete(machine.Annotations, controlplanev1.RegistrationAnnotation)
		cp := &controlplanev1.RKE2ControlPlane{}
		cp.Spec.RegistrationMethod, cp.Spec.RegistrationAddress = method, "10.0.0.9"
		cluster := &clusterv1.Cluster{}
		cluster.Spec.ControlPlaneEndpoint.Host = "10.0.0.9"
		join := registration{Target: &Target{Machine: &machine, Cluster: cluster}, controlPlane: cp, servers: servers}
		if got := strings.Join(join.directAddresses(), " "); got != want {
			t.Errorf("%q: %q, want %q", method, got, want)
		}
		delete(machine.Labels, clusterv1.MachineControlPlaneLabel)
		if got := join.directAddresses(); got != nil {
			t.Errorf("%q: a worker tries %q", method, got)
		}
	}
}

// A load balancer at the registration address may have dropped all deleted Machines.
func TestDeletedServersAreTriedWithEveryMethod(t *testing.T) {
	held := madeWith("a", "address", "{}", clusterv1.MachineAddress{Type: clusterv1.MachineInternalIP, Address: "10.0.0.1"})
	held.DeletionTimestamp, held.Annotations[controlplanev1.PreTerminateHookCleanupAnnotation] = ptr.To(metav1.Now()), ""
	machine, cp, cluster := madeWith("x", "", "{}"), &controlplanev1.RKE2ControlPlane{}, &clusterv1.Cluster{}
	delete(machine.Annotations, controlplanev1.RegistrationAnnotation)
	cp.Spec.RegistrationMethod, cp.Spec.RegistrationAddress, cluster.Spec.ControlPlaneEndpoint.Host = "address", "10.0.0.9", "10.0.0.9"
	join := registration{Target: &Target{Machine: &machine, Cluster: cluster}, controlPlane: cp, servers: []clusterv1.Machine{held}}
	if got := strings.Join(join.directAddresses(), " "); got != "10.0.0.1" {
		t.Errorf("the server tries %q", got)
	}
}

// Each method leads to its address, in brackets if the address contains colons. Unhealthy and leaving servers are not
// used.
func TestURLToJoinThrough(t *testing.T) {
	at := func(kind clusterv1.MachineAddressType, address string) clusterv1.MachineAddress {
		return clusterv1.MachineAddress{Type: kind, Address: address}
	}
	with := func(m clusterv1.Machine, kind string, status metav1.ConditionStatus) clusterv1.Machine {
		m.Status.Conditions = append(m.Status.Conditions, metav1.Condition{Type: kind, Status: status})
		return m
	}
	const upToDate, member = controlplanev1.MachineUpToDateCondition, controlplanev1.MachineEtcdMemberHealthyCondition
	server := func(name, ip string) clusterv1.Machine {
		return madeWith(name, "control-plane-endpoint", "{}", at(clusterv1.MachineInternalIP, ip), at(clusterv1.MachineExternalIP, "2001:db8::"+name))
	}
	a, b := server("a", "fd00::a"), server("b", "fd00::b")
	for name, test := range map[string]struct {
		method  controlplanev1.RegistrationMethod
		listed  []string
		servers []clusterv1.Machine
		want    string
	}{
		"endpoint":                     {"control-plane-endpoint", nil, nil, "https://[fd00::1]:9345"},
		"default":                      {"", nil, nil, "https://[fd00::1]:9345"},
		"address":                      {"address", nil, nil, "https://[fd00::2]:9345"},
		"internal first":               {"internal-first", []string{"fd00::a", "fd00::b"}, nil, "https://[fd00::a]:9345"},
		"internal only":                {"internal-only-ips", []string{"10.0.0.1"}, nil, "https://10.0.0.1:9345"},
		"external only":                {"external-only-ips", []string{"2001:db8::a"}, nil, "https://[2001:db8::a]:9345"},
		"previously internal":          {"was internal-first", nil, []clusterv1.Machine{a, b}, "https://[fd00::a]:9345"},
		"previously external":          {"was external-only-ips", nil, []clusterv1.Machine{a, b}, "https://[2001:db8::a]:9345"},
		"previously, one goes before":  {"was internal-first", nil, []clusterv1.Machine{with(a, upToDate, "False"), with(b, upToDate, "True")}, "https://[fd00::b]:9345"},
		"previously, one is ill":       {"was internal-first", nil, []clusterv1.Machine{with(a, member, "False"), with(b, upToDate, "False")}, "https://[fd00::b]:9345"},
		"previously, one may be ill":   {"was internal-first", nil, []clusterv1.Machine{with(a, member, "Unknown"), b}, "https://[fd00::a]:9345"},
		"previously, the one that has": {"was internal-only-ips", nil, []clusterv1.Machine{madeWith("c", "", "{}"), b}, "https://[fd00::b]:9345"},
	} {
		cp := &controlplanev1.RKE2ControlPlane{}
		cp.Spec.RegistrationMethod, cp.Spec.RegistrationAddress = test.method, "fd00::2"
		machine := madeWith("x", "", "{}")
		if previous, was := strings.CutPrefix(string(test.method), "was "); was {
			// The Machine was created with another method than the current spec.
			cp.Spec.RegistrationMethod = ""
			machine.Annotations[controlplanev1.RegistrationAnnotation] = previous
			machine.OwnerReferences = []metav1.OwnerReference{{APIVersion: controlplanev1.GroupVersion.String(), Kind: scope.ControlPlaneKind.Kind}}
		}
		cp.Status.AvailableServerIPs = test.listed
		cluster := &clusterv1.Cluster{}
		cluster.Spec.ControlPlaneEndpoint.Host = "fd00::1"
		host, err := registration{Target: &Target{Machine: &machine, Cluster: cluster}, controlPlane: cp, servers: test.servers}.host()
		if got := supervisor.URL(host); err != nil || got != test.want {
			t.Errorf("%s: %q, %v; want %q", name, got, err, test.want)
		}
	}
}

func TestHasServer(t *testing.T) {
	gone := madeWith("b", "", "{}")
	gone.DeletionTimestamp = ptr.To(metav1.Now())
	booting := madeWith("c", "", "{}")
	booting.Status.NodeRef.Name = ""
	for name, test := range map[string]struct {
		method  controlplanev1.RegistrationMethod
		listed  []string
		servers []clusterv1.Machine
		want    bool
	}{
		"one that stays":                    {"", nil, []clusterv1.Machine{madeWith("a", "", "{}")}, true},
		"one that leaves":                   {"", nil, []clusterv1.Machine{gone}, false},
		"one that has not joined":           {"", nil, []clusterv1.Machine{booting}, false},
		"one that stays, and is listed":     {"internal-first", []string{"10.0.0.1"}, []clusterv1.Machine{madeWith("a", "", "{}")}, true},
		"one that stays, and is not listed": {"internal-first", nil, []clusterv1.Machine{madeWith("a", "", "{}")}, false},
	} {
		cp := &controlplanev1.RKE2ControlPlane{}
		cp.Spec.RegistrationMethod, cp.Status.AvailableServerIPs = test.method, test.listed
		machine := madeWith("x", "", "{}")
		cluster := &clusterv1.Cluster{}
		cluster.Spec.ControlPlaneEndpoint.Host = "10.0.0.9"
		join := registration{Target: &Target{Machine: &machine, Cluster: cluster}, controlPlane: cp, servers: test.servers}
		if got := join.hasServer(); got != test.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestHeldServersAreJoinTargets(t *testing.T) {
	server := func(address string, hooks ...string) clusterv1.Machine {
		m := madeWith(address, "", "{}", clusterv1.MachineAddress{Type: clusterv1.MachineInternalIP, Address: address})
		m.DeletionTimestamp = ptr.To(metav1.Now())
		for _, hook := range hooks {
			m.Annotations[hook] = ""
		}
		return m
	}
	const preDrain, preTerminate = controlplanev1.PreDrainHookLoadBalancerExclusionAnnotation, controlplanev1.PreTerminateHookCleanupAnnotation
	crashes := server("crashes")
	crashes.DeletionTimestamp = nil
	crashes.Status.Conditions = []metav1.Condition{{Type: controlplanev1.MachineAPIServerPodHealthyCondition, Status: metav1.ConditionFalse}}
	cp := &controlplanev1.RKE2ControlPlane{}
	cp.Spec.RegistrationMethod, cp.Status.AvailableServerIPs = controlplanev1.RegistrationInternalFirst, []string{"queued"}
	join := registration{Target: &Target{Cluster: &clusterv1.Cluster{}}, controlPlane: cp, servers: []clusterv1.Machine{
		crashes, server("released"), server("drained", preTerminate), server("queued", preDrain, preTerminate),
	}}
	join.Cluster.Spec.ControlPlaneEndpoint.Host = "endpoint"
	for method, want := range map[string]string{"control-plane-endpoint": "endpoint", "internal-first": "queued", "internal-only-ips": "queued"} {
		join.Machine = ptr.To(madeWith("x", method, "{}"))
		if got := strings.Join(join.directAddresses(), " "); got != "queued drained crashes" {
			t.Errorf("%s: the server tries %q", method, got)
		}
		if got, err := join.host(); err != nil || got != want {
			t.Errorf("%s: %q, %v; want %q", method, got, err, want)
		}
	}
	join.Machine = &clusterv1.Machine{}
	if got, err := join.host(); err == nil {
		t.Errorf("the only address of a worker is the leaving server %q", got)
	}
}

// withTwoCards returns a server whose first address is on a provisioning network.
func withTwoCards(name, number string) clusterv1.Machine {
	m := madeWith(name, "internal-first", "{}",
		clusterv1.MachineAddress{Type: clusterv1.MachineInternalIP, Address: "172.22.0." + number},
		clusterv1.MachineAddress{Type: clusterv1.MachineInternalIP, Address: "10.0.0." + number})
	m.Annotations[address.NodeAddressesAnnotation] = "InternalIP=10.0.0." + number
	return m
}

func TestServersWithSeveralAddresses(t *testing.T) {
	machine, cp := madeWith("x", "internal-first", "{}"), &controlplanev1.RKE2ControlPlane{}
	cp.Spec.RegistrationMethod, cp.Status.AvailableServerIPs = controlplanev1.RegistrationInternalFirst, []string{"10.0.0.1"}
	join := registration{
		Target: &Target{Machine: &machine, Cluster: &clusterv1.Cluster{}}, controlPlane: cp,
		servers: []clusterv1.Machine{withTwoCards("a", "1"), withTwoCards("b", "2")},
	}
	if got := strings.Join(join.directAddresses(), " "); got != "10.0.0.1 10.0.0.2 172.22.0.1 172.22.0.2" {
		t.Errorf("the server tries %q", got)
	}
	// Another address in the data would replace the machines of a pool.
	join.Joined = "172.22.0.2"
	if got, err := join.host(); err != nil || got != join.Joined {
		t.Errorf("a pool joins through %q, %v", got, err)
	}
}
