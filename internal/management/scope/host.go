package scope

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	"github.com/drover-project/drover/internal/input/shorten"
)

// Cluster API's contract has no result of the bootstrap. These names are conventions of providers.
const (
	// execSucceededCondition is set by k0smotron, and by the providers for KubeVirt and, before 1.14, for Docker.
	execSucceededCondition = "BootstrapExecSucceeded"
	// dockerCompleted is the name of that condition in the provider for Docker since 1.14.
	dockerCompleted = "BootstrapCompleted"
	// dockerNotSucceededReason is the reason of the earlier provider for Docker, from the start of the bootstrap.
	dockerNotSucceededReason = "NotSucceeded"
	// kubevirtMachineKind is the infrastructure machine of the provider for KubeVirt.
	kubevirtMachineKind = "KubevirtMachine"

	// maxProviderText limits each text of a provider (bytes).
	maxProviderText = 4096
)

// Host is what an infrastructure machine reports. Its texts are for messages only.
type Host struct {
	// Bootstrap is the condition about the bootstrap, nil if there is none.
	Bootstrap *metav1.Condition
	// BootstrapFailed is true if the last attempt at the bootstrap has failed. A later attempt may succeed.
	BootstrapFailed bool
	// Text is the cause of that failure. Otherwise Text is why the host is not ready, empty if the provider gives no
	// reason.
	Text string
	// Address is an address of the host, empty if unknown.
	Address string
}

// HostOf reads the infrastructure machine of a Machine.
func HostOf(m *clusterv1.Machine, object *unstructured.Unstructured) Host {
	// Conditions that can't be read count as no report.
	all, _ := conditions.UnstructuredGetAll(object)
	h := Host{Address: hostAddress(m, object), Bootstrap: cmp.Or(reported(all, execSucceededCondition), reported(all, dockerCompleted))}
	h.BootstrapFailed = h.Bootstrap != nil && isFailure(object.GetKind(), h.Bootstrap)
	// k0smotron has its errors only here: an empty pool, a host without SSH, data that it can't read.
	failure := cmp.Or(field(object, "status", "deprecated", "v1beta1", "failureMessage"), field(object, "status", "failureMessage"))
	ready, deleting := reported(all, clusterv1.ReadyCondition), reported(all, clusterv1.DeletingCondition)
	switch {
	case deleting != nil && deleting.Status == metav1.ConditionTrue:
		h.Text = joined(textOf(deleting), failure)
	case h.BootstrapFailed && object.GetDeletionTimestamp() == nil:
		h.Text = joined(failure, cmp.Or(h.Bootstrap.Message, h.Bootstrap.Reason))
	case ready != nil && ready.Status == metav1.ConditionFalse:
		h.Text = joined(failure, textOf(ready))
	case ready != nil && ready.Status == metav1.ConditionUnknown && m.Spec.ProviderID == "":
		h.Text = cmp.Or(failure, textOf(ready))
	default:
		h.Text = failure
	}
	h.Text = shorten.To(maxProviderText, h.Text)
	return h
}

// isFailure reports whether a condition about the bootstrap means a failure. Providers also set the condition to False
// while the host boots, so only a reason that names a failure counts, by the conventions of Kubernetes.
func isFailure(kind string, c *metav1.Condition) bool {
	switch {
	case c.Status != metav1.ConditionFalse:
		return false
	case kind == kubevirtMachineKind:
		// The provider only looks for the sentinel file, and reports a failure until the file exists.
		return false
	case c.Reason == dockerNotSucceededReason:
		return c.Message != ""
	default:
		return slices.ContainsFunc([]string{"Failed", "Failure", "Error"}, func(end string) bool { return strings.HasSuffix(c.Reason, end) })
	}
}

// reported returns a condition with a limited message, nil if the condition is missing or only a placeholder.
func reported(all []metav1.Condition, kind string) *metav1.Condition {
	c := meta.FindStatusCondition(all, kind)
	if c == nil {
		return nil
	}
	if c.Status == metav1.ConditionUnknown && c.Message == "" && c.Reason == conditions.NotYetReportedReason {
		return nil
	}
	c.Message = shorten.To(maxProviderText, c.Message)
	return c
}

func textOf(c *metav1.Condition) string {
	if c.Message == "" {
		return c.Reason
	}
	return c.Reason + ": " + c.Message
}

func joined(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), "; ")
}

func field(object *unstructured.Unstructured, path ...string) string {
	text, _, _ := unstructured.NestedString(object.Object, path...)
	return text
}

// hostAddress also looks at the infrastructure machine, because a Machine gets addresses only when its host is
// provisioned. Until the bootstrap succeeds, k0smotron has the address only in spec.address.
func hostAddress(m *clusterv1.Machine, object *unstructured.Unstructured) string {
	early := &clusterv1.Machine{}
	if list, found, _ := unstructured.NestedFieldNoCopy(object.Object, "status", "addresses"); found {
		// Addresses in another format count as none.
		_ = runtime.DefaultUnstructuredConverter.FromUnstructured(map[string]any{"addresses": list}, &early.Status)
	}
	const maxHostName = 253
	return shorten.To(maxHostName, cmp.Or(append(Addresses(m, early), field(object, "spec", "address"))...))
}
