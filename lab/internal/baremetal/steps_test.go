package baremetal

import (
	"context"
	"net/netip"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/drover-project/drover/lab/internal/machine"
)

// oneMachine is a machine whose disk contains all user data since the last wipe.
type oneMachine struct {
	Machines
	info machine.Info
	spec machine.Spec
	disk string
}

func (m *oneMachine) Boot(ctx context.Context, spec machine.Spec) (machine.Info, error) {
	return m.Reprovision(ctx, spec, machine.WipeDisk)
}

func (m *oneMachine) Reprovision(_ context.Context, spec machine.Spec, disk machine.Disk) (machine.Info, error) {
	if disk == machine.WipeDisk {
		m.disk = ""
	}
	m.spec, m.disk = spec, m.disk+string(spec.BootstrapData)
	m.info = machine.Info{Name: spec.Name, IP: netip.MustParseAddr("10.77.1.5"), State: machine.Running}
	return m.info, nil
}

func (m *oneMachine) BootAgain(string) error          { m.info.State = machine.Running; return nil }
func (m *oneMachine) Kill(string) error               { m.info.State = machine.Terminated; return nil }
func (m *oneMachine) Get(string) (machine.Info, bool) { return m.info, m.info.Name != "" }

// rack is an operator with one host.
type rack struct {
	*operator
	t       *testing.T
	host    *Host
	machine *oneMachine
}

func newRack(t *testing.T) *rack {
	secret := func(name, key, value string) *corev1.Secret {
		return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name}, Data: map[string][]byte{key: []byte(value)}}
	}
	r := &rack{t: t, machine: &oneMachine{}, host: &Host{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "rack-1", UID: "1"}}}
	r.operator = &operator{Config: Config{Machines: r.machine}, client: fake.NewFakeClient(
		secret("bmc", "username", "lab"), secret("first", "value", "first;"), secret("second", "userData", "second;"),
		secret("meta", "metaData", "local-hostname: server-a\nproviderid: default/rack-1/server-a\n"),
	)}
	r.host.Spec.BMC.Address, r.host.Spec.BMC.CredentialsName = "redfish://rack-1.invalid", "bmc"
	NewWithT(t).Expect(r.settle()).To(Equal([]State{Registering, Inspecting, Preparing, Available}))
	return r
}

// settle takes steps until the state stays, and returns the new states.
func (r *rack) settle() (states []State) {
	for {
		before := r.host.State()
		NewWithT(r.t).Expect(r.step(r.t.Context(), r.host)).To(Succeed())
		if r.host.State() == before {
			return states
		}
		states = append(states, r.host.State())
	}
}

func (r *rack) use(userData string) {
	r.host.Spec.Online, r.host.Spec.Image.URL = true, "http://images.invalid/host.raw"
	r.host.Spec.UserData, r.host.Spec.MetaData = &corev1.SecretReference{Name: userData}, &corev1.SecretReference{Name: "meta"}
	NewWithT(r.t).Expect(r.settle()).To(Equal([]State{Provisioning, Provisioned}))
}

func TestInspectionListsTheProvisioningNetworkFirst(t *testing.T) {
	g, r := NewWithT(t), newRack(t)
	g.Expect(r.host.Status.Hardware.NICs).To(HaveExactElements(HaveField("IP", "10.76.1.5"), HaveField("IP", ""), HaveField("IP", "10.77.1.5")))
	g.Expect(isOn(r.machine.info)).To(BeFalse())
}

func TestMetaDataOverridesTheDefaults(t *testing.T) {
	g, r := NewWithT(t), newRack(t)
	r.use("first")
	g.Expect(r.machine.spec.Hostname).To(Equal("server-a"))
	g.Expect(r.machine.spec.ProviderID).To(BeEmpty())
	g.Expect(r.machine.spec.MetaData).To(And(HaveKeyWithValue("providerid", "default/rack-1/server-a"), HaveKeyWithValue("local_hostname", "rack-1")))
}

func TestOnlyCleaningRemovesData(t *testing.T) {
	for mode, disk := range map[string]string{"metadata": "second;", cleaningDisabled: "first;second;"} {
		g, r := NewWithT(t), newRack(t)
		r.host.Spec.AutomatedCleaningMode = mode
		r.use("first")
		r.host.Spec.Online, r.host.Spec.Image = false, image{}
		g.Expect(r.settle()).To(Equal([]State{Deprovisioning, Available}))
		g.Expect(isOn(r.machine.info)).To(BeFalse())
		r.use("second")
		g.Expect(r.machine.disk).To(Equal(disk), mode)
	}
}

func TestPowerFollowsTheSpec(t *testing.T) {
	g, r := NewWithT(t), newRack(t)
	r.use("first")
	g.Expect(r.machine.Kill("rack-1")).To(Succeed())
	g.Expect(r.settle()).To(BeEmpty())
	g.Expect(isOn(r.machine.info)).To(BeTrue(), "after a loss of power")
	r.host.Annotations = map[string]string{rebootAnnotation + "/remediation": ""}
	g.Expect(r.settle()).To(BeEmpty())
	g.Expect(isOn(r.machine.info)).To(BeFalse(), "during a reboot")
}

func TestADeletedHostIsCleanedAndSwitchedOff(t *testing.T) {
	g, r := NewWithT(t), newRack(t)
	r.use("first")
	r.host.DeletionTimestamp = ptr.To(metav1.Now())
	g.Expect(r.settle()).To(Equal([]State{Deprovisioning, PoweringOff, Deleting}))
	g.Expect(r.machine.disk).To(BeEmpty())
	g.Expect(isOn(r.machine.info)).To(BeFalse())
}
