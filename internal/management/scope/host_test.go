package scope_test

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/internal/management/scope"
)

// The objects are those of k0smotron v2.1, of Docker's provider v1.14 and of Metal3's provider v1.13.
func TestWhatProvidersReport(t *testing.T) {
	for name, c := range map[string]struct {
		object, text, address string
		failed                bool
	}{
		"k0smotron runs the script": {object: `{spec: {address: 192.0.2.1}}`, address: "192.0.2.1"},
		"k0smotron has no free host": {text: "no free host", object: `{status: {deprecated: {v1beta1: {failureMessage: no free host}},
			conditions: [{type: Ready, status: Unknown, reason: UnknownReported, message: not yet reported}]}}`},
		"k0smotron can't log in": {failed: true, text: "no connection; see the logs", address: "192.0.2.1", object: `{spec: {address: 192.0.2.1},
			status: {deprecated: {v1beta1: {failureMessage: no connection}},
			conditions: [{type: BootstrapExecSucceeded, status: "False", reason: InternalError, message: see the logs}]}}`},
		"k0smotron's next try has worked": {object: `{status: {conditions: [{type: BootstrapExecSucceeded, status: "True"}, {type: Ready, status: "True"}]}}`},
		"k0smotron can't delete after a failure": {failed: true, text: "unreadable data", object: `{metadata: {deletionTimestamp: "2026-01-01T00:00:00Z"},
			status: {deprecated: {v1beta1: {failureMessage: unreadable data}}, conditions: [{type: BootstrapExecSucceeded, status: "False", reason: InternalError}]}}`},
		"Docker runs the script": {object: `{status: {conditions: [{type: BootstrapCompleted, status: "False", reason: NotCompleted, message: step 2}]}}`},
		"the script failed in Docker": {failed: true, text: "exit status 1",
			object: `{status: {conditions: [{type: BootstrapCompleted, status: "False", reason: Failed, message: exit status 1}]}}`},
		"Metal3 has no free host": {text: "NotReady: no available host", address: "192.0.2.2", object: `{status: {
			addresses: [{type: InternalIP, address: "fe80::1"}, {type: InternalIP, address: 192.0.2.2}],
			conditions: [{type: Ready, status: "False", reason: NotReady, message: no available host}]}}`},
		"a deletion hangs":   {text: "Deleting: no BMC", object: `{status: {conditions: [{type: Deleting, status: "True", reason: Deleting, message: no BMC}]}}`},
		"the older contract": {text: "no quota", object: `{status: {failureMessage: no quota, addresses: none}}`},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			object := &unstructured.Unstructured{}
			g.Expect(yaml.Unmarshal([]byte(strings.ReplaceAll(c.object, "\t", " ")), &object.Object)).To(Succeed())
			g.Expect(scope.HostOf(&clusterv1.Machine{}, object)).To(And(
				HaveField("BootstrapFailed", c.failed), HaveField("Text", c.text), HaveField("Address", c.address)))
		})
	}
}
