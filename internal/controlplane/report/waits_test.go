package report

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

// The deciding wait comes first, and a failed action comes before the wait.
func TestWaitsInStatus(t *testing.T) {
	in := healthy(3)
	in.Failures = []string{"Failed to create a Machine: read tcp 10.9.9.9:41840->10.1.0.1:443: reset"}
	in.Decision = model.Decision{Rule: "create_missing_server", Waits: []model.Wait{drainWait, {
		Rule: "hold_rollout", Message: "rollouts are held: freeze", NeedsOperator: true, Cause: model.CauseHold,
		Blockers: []model.Blocker{{Kind: "RKE2ControlPlane", Name: "demo", Unblock: "remove the annotation"}},
	}}}
	began := metav1.NewTime(now)
	want := []controlplanev1.Wait{
		{Rule: "create_missing_server", Message: "Failed to create a Machine: read tcp 10.1.0.1:443: reset", Since: began, Cause: "Failing", Remedies: []controlplanev1.WaitRemedy{"CorrectBlocker"}},
		{
			Rule: "drain_comes_first", Machine: "cp-a", Message: "Machine cp-a waits for its drain", Since: began,
			Blockers: []controlplanev1.Blocker{{Kind: "PodDisruptionBudget", Name: "web", Since: began, Unblock: "let it go"}},
		},
		{
			Rule: "hold_rollout", Message: "rollouts are held: freeze", Since: began, NeedsOperator: true, Cause: "Hold", Runbook: model.RunbookHold,
			Blockers: []controlplanev1.Blocker{{Kind: "RKE2ControlPlane", Name: "demo", Unblock: "remove the annotation"}},
		},
	}
	if diff := cmp.Diff(want, Make(in).Status.Waits); diff != "" {
		t.Error(diff)
	}
	if waits := Make(healthy(3)).Status.Waits; waits != nil {
		t.Errorf("nothing is waited for, and the status has %+v", waits)
	}
}

// A wait keeps its start time, even if other facts change. In the Observation, some blockers have the time of the last
// observation.
func TestWaitsKeepTheirTimes(t *testing.T) {
	in := healthy(3)
	wait := func(rule, machine, message, blocker string) []controlplanev1.Wait {
		in.Decision.Waits = []model.Wait{{
			Rule: rule, Machine: machine, Message: message, Blockers: []model.Blocker{{Kind: "etcd member", Name: blocker, Since: in.Observation.Now}},
		}}
		in.ControlPlane.Status = Make(in).Status
		in.Observation.Now = in.Observation.Now.Add(time.Minute + time.Millisecond)
		return in.ControlPlane.Status.Waits
	}
	for i, c := range []struct {
		waits          []controlplanev1.Wait
		since, blocker time.Duration
	}{
		{wait("a", "cp-a", "2 pods are left", "m1"), 0, 0},
		{wait("a", "cp-a", "2 pods are left", "m1"), 0, 0},
		{wait("a", "cp-a", "1 pod is left", "m1"), 0, 0},
		{wait("a", "cp-a", "1 pod is left", "m2"), 0, 3 * time.Minute},
		{wait("a", "cp-b", "1 pod is left", "m2"), 4 * time.Minute, 4 * time.Minute},
		{wait("b", "cp-b", "1 pod is left", "m2"), 5 * time.Minute, 5 * time.Minute},
	} {
		if w := c.waits[0]; w.Since.Sub(now) != c.since || w.Blockers[0].Since.Sub(now) != c.blocker {
			t.Errorf("look %d: since %s, blocked since %s; want %s and %s after the first look", i, w.Since, w.Blockers[0].Since, c.since, c.blocker)
		}
	}
}

// Neither a long error nor a thousand Machines make the API server refuse the
// status.
func TestWaitsFitTheSchema(t *testing.T) {
	in := healthy(3)
	long := strings.Repeat("ü", 5000) + "\xff"
	in.Failures = []string{long}
	in.Decision.Rule = "create_missing_server"
	in.Decision.Waits = []model.Wait{{
		Rule: "drain_comes_first", Machine: "cp-a", Message: long, Blockers: slices.Repeat([]model.Blocker{{Kind: "Machine", Name: long, Unblock: long}}, 20),
	}}
	for i := range 1000 {
		w := drainWait
		w.Machine = fmt.Sprintf("cp-%d", i)
		in.Decision.Waits = append(in.Decision.Waits, w)
	}
	status := Make(in).Status
	if len(status.Waits) != maxWaits || !strings.HasSuffix(status.Waits[1].Message, "ü...") {
		t.Errorf("%d waits, the second with the message %q", len(status.Waits), status.Waits[1].Message)
	}
	object, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&status)
	if err != nil {
		t.Fatal(err)
	}
	if errs := validation.ValidateCustomResource(nil, object, statusSchema(t)); len(errs) > 0 {
		t.Error(errs.ToAggregate())
	}
}

// statusSchema returns the schema of the status in the generated CRD.
func statusSchema(t *testing.T) validation.SchemaValidator {
	t.Helper()
	text, err := os.ReadFile("../../../config/crd/bases/controlplane.cluster.x-k8s.io_rke2controlplanes.yaml")
	if err != nil {
		t.Fatal(err)
	}
	crd := &apiextensionsv1.CustomResourceDefinition{}
	if err := yaml.Unmarshal(text, crd); err != nil {
		t.Fatal(err)
	}
	for _, v := range crd.Spec.Versions {
		if v.Name != controlplanev1.GroupVersion.Version {
			continue
		}
		schema, status := &apiextensions.JSONSchemaProps{}, v.Schema.OpenAPIV3Schema.Properties["status"]
		if err := apiextensionsv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(&status, schema, nil); err != nil {
			t.Fatal(err)
		}
		validator, _, err := validation.NewSchemaValidator(schema)
		if err != nil {
			t.Fatal(err)
		}
		return validator
	}
	t.Fatal("the CRD lacks the version")
	return nil
}
