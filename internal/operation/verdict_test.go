package operation_test

import (
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/operation"
)

func TestOnlyStalledLinksToTheRunbook(t *testing.T) {
	g := NewWithT(t)
	object := &controlplanev1.RKE2Restore{}
	goal := metav1.Condition{Status: metav1.ConditionFalse, Reason: "Pending", Message: "Not yet"}
	operation.SetVerdict(object, goal, false, " (link)")
	g.Expect(object.Status.Conditions).To(ConsistOf(And(HaveField("Type", controlplanev1.ReconcilingCondition), HaveField("Message", "Not yet"))))
	operation.SetVerdict(object, goal, true, " (link)")
	g.Expect(object.Status.Conditions).To(ConsistOf(And(HaveField("Type", controlplanev1.StalledCondition), HaveField("Message", "Not yet (link)"))))
}
