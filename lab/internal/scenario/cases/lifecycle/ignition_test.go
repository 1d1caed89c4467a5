package lifecycle

import (
	"bytes"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

func TestSpecFormat(t *testing.T) {
	objects := packWorkers(harness.Spec{Name: "x", Servers: 1, Workers: 1, Version: harness.VersionOld, Format: "ignition"}.Objects())
	formats := map[string]string{}
	for _, o := range objects {
		object := o.(*unstructured.Unstructured)
		for _, path := range [][]string{{"spec", "agentConfig"}, {"spec", "template", "spec", "agentConfig"}} {
			if format, found, _ := unstructured.NestedString(object.Object, append(path, "format")...); found {
				formats[o.GetObjectKind().GroupVersionKind().Kind] = format
			}
		}
		packed, found, _ := unstructured.NestedBool(object.Object, "spec", "template", "spec", "gzipUserData")
		if found != (object.GetKind() == "RKE2ConfigTemplate") || packed != found {
			t.Errorf("%s: gzipUserData %v %v", object.GetKind(), packed, found)
		}
	}
	if len(formats) != 2 || formats["RKE2ControlPlane"] != "ignition" || formats["RKE2ConfigTemplate"] != "ignition" {
		t.Errorf("formats: %v", formats)
	}
}

// withCondition returns an object of the failing worker with one condition.
func withCondition(kind schema.GroupVersionKind, condition, message string) *unstructured.Unstructured {
	o := &unstructured.Unstructured{Object: harness.Fields{
		"metadata": harness.Fields{"name": failingWorker, "namespace": harness.Namespace},
		"status": harness.Fields{"conditions": []any{harness.Fields{
			"type": condition, "status": "False", "reason": "BootstrapFailed", "message": message, "lastTransitionTime": "2026-01-01T00:00:00Z",
		}}},
	}}
	o.SetGroupVersionKind(kind)
	return o
}

func TestMirroredFailure(t *testing.T) {
	management := fake.NewClientBuilder().WithObjects(
		withCondition(harness.ConfigKind, "BootstrapSucceeded", "step: preRKE2Commands[0]\n"+failureReason),
		withCondition(harness.MachineKind, "BootstrapConfigReady", "* BootstrapSucceeded: "+failureReason),
	).Build()
	r := &harness.Run{Log: &timeline.Log{}, Started: time.Now(), Out: &bytes.Buffer{}, Management: management}
	checkMirrored(t.Context(), (&harness.Cluster{Run: r}))
	if violations := timeline.Violations(r.Findings); len(r.Findings) != 2 || len(violations) != 0 {
		t.Errorf("%d findings, violations %+v", len(r.Findings), violations)
	}
}
