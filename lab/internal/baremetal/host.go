package baremetal

import (
	"fmt"
	"net/netip"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/drover-project/drover/lab/internal/machine"
	"github.com/drover-project/drover/lab/internal/machine/guest"
)

// HostKind is the kind of a host.
var HostKind = schema.GroupVersionKind{Group: "metal3.io", Version: "v1alpha1", Kind: "BareMetalHost"}

// Names that the real operator uses.
const (
	finalizer        = "baremetalhost.metal3.io"
	pausedAnnotation = "baremetalhost.metal3.io/paused"
	rebootAnnotation = "reboot.metal3.io"
	cleaningDisabled = "disabled"
)

// State is the provisioning state of a host.
type State string

// The states in the order of a host's life. After Deprovisioning, a host is Available again.
const (
	None           State = ""
	Unmanaged      State = "unmanaged"
	Registering    State = "registering"
	Inspecting     State = "inspecting"
	Preparing      State = "preparing"
	Available      State = "available"
	Provisioning   State = "provisioning"
	Provisioned    State = "provisioned"
	Deprovisioning State = "deprovisioning"
	PoweringOff    State = "powering off before delete"
	Deleting       State = "deleting"
)

// Host contains the fields of a BareMetalHost that the lab reads or writes.
type Host struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Online bool `json:"online"`
		BMC    struct {
			Address         string `json:"address"`
			CredentialsName string `json:"credentialsName"`
		} `json:"bmc"`
		Image                 image                   `json:"image"`
		UserData              *corev1.SecretReference `json:"userData"`
		MetaData              *corev1.SecretReference `json:"metaData"`
		AutomatedCleaningMode string                  `json:"automatedCleaningMode"`
		ConsumerRef           *corev1.ObjectReference `json:"consumerRef"`
	} `json:"spec"`
	Status status `json:"status"`
}

type image struct {
	URL string `json:"url"`
}

type status struct {
	OperationalStatus string `json:"operationalStatus"`
	ErrorMessage      string `json:"errorMessage"`
	ErrorCount        int    `json:"errorCount"`
	PoweredOn         bool   `json:"poweredOn"`
	Provisioning      struct {
		ID    string `json:"ID"`
		State State  `json:"state"`
		Image image  `json:"image"`
	} `json:"provisioning"`
	Hardware *hardware `json:"hardware,omitempty"`
}

type hardware struct {
	Hostname string `json:"hostname"`
	NICs     []nic  `json:"nics"`
}

type nic struct {
	Name string `json:"name"`
	IP   string `json:"ip,omitempty"`
	PXE  bool   `json:"pxe,omitempty"`
}

// HostOf returns the fields of a BareMetalHost.
func HostOf(object *unstructured.Unstructured) (*Host, error) {
	host := &Host{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, host); err != nil {
		return nil, fmt.Errorf("read BareMetalHost %s: %w", object.GetName(), err)
	}
	return host, nil
}

// State returns the provisioning state.
func (h *Host) State() State { return h.Status.Provisioning.State }

// wantsPower reports whether the host must run. An annotation for a reboot keeps the host off.
func (h *Host) wantsPower() bool {
	for key := range h.Annotations {
		if key == rebootAnnotation || strings.HasPrefix(key, rebootAnnotation+"/") {
			return false
		}
	}
	return h.Spec.Online
}

// provisioningNetwork contains the first address of each host. As on many sites, a host has this address only while the
// operator's ramdisk runs, so nothing reaches a provisioned host there.
var provisioningNetwork = netip.MustParsePrefix("10.76.0.0/16")

// OnProvisioningNetwork reports whether an address is one at which no provisioned host responds.
func OnProvisioningNetwork(address string) bool {
	ip, err := netip.ParseAddr(address)
	return err == nil && provisioningNetwork.Contains(ip)
}

// inventory returns the result of an inspection: the card of the provisioning network, a card without a cable, and the
// machine's own card.
func inventory(info machine.Info) *hardware {
	provisioning, own := provisioningNetwork.Addr().As4(), info.IP.As4()
	copy(provisioning[2:], own[2:])
	return &hardware{Hostname: info.Name, NICs: []nic{
		{Name: "eno1", IP: netip.AddrFrom4(provisioning).String(), PXE: true},
		{Name: "eno2"},
		{Name: guest.Interface, IP: info.IP.String()},
	}}
}
