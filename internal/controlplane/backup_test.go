package controlplane

import (
	"sync/atomic"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func TestObjectsOfABackupAreAdoptedAndCompared(t *testing.T) {
	w := newWorld(t)
	w.joinedServer()
	w.awaitCondition(controlplanev1.InitializedCondition, metav1.ConditionTrue)
	var tokenWorks atomic.Bool
	seen.show(w.namespace, func(s *model.Observation) {
		joined(s)
		if s.Backup != nil {
			s.Backup.NodesUnread = ""
			s.Backup.TokenWorks = model.Known(tokenWorks.Load(), s.Now)
		}
	})
	m := w.machines()[0]
	ownerless := func(name, key string) {
		w.create(&corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: w.namespace, Name: name, Labels: map[string]string{clusterv1.ClusterNameLabel: w.cluster.Name}},
			Type:       secrets.Type, Data: map[string][]byte{key: []byte("{}")},
		})
	}
	ownerless(m.Name+secrets.NewStateSuffix, "state")
	ownerless("last-rotation", "record")
	ownerless("rke2-token-0123456789ab", "value")
	lost := m.DeepCopy()
	lost.OwnerReferences = nil
	w.g.Expect(api.Patch(w.ctx, lost, client.MergeFrom(&m))).To(Succeed())

	w.g.Eventually(func() *controlplanev1.Verdict { return w.get().Status.Verdict }).WithTimeout(patience).Should(And(
		HaveField("State", controlplanev1.VerdictNeedsOperator), HaveField("Rule", plan.CompareBackupWithCluster),
		HaveField("Message", ContainSubstring("the servers refuse the token of Secret demo-token"))))
	isOwnedBy := func(kind string) OmegaMatcher {
		return HaveField("OwnerReferences", ConsistOf(HaveField("Kind", kind)))
	}
	w.g.Expect(w.machines()).To(ConsistOf(And(HaveField("UID", m.UID), isOwnedBy("RKE2ControlPlane"))))
	w.g.Expect(w.secret(m.Name + secrets.NewStateSuffix)).To(isOwnedBy("Machine"))
	w.g.Expect(w.secret("last-rotation")).To(isOwnedBy("Cluster"))
	w.g.Expect(w.secret("rke2-token-0123456789ab").OwnerReferences).To(BeEmpty(), "a kept token outlives the Cluster")

	replaced := w.get()
	w.g.Expect(replaced.Status.FromBackup).To(BeTrue())
	noAnnotation := `{"metadata":{"annotations":{"` + controlplanev1.FromBackupAnnotation + `":null}}}`
	w.g.Expect(api.Patch(w.ctx, replaced, client.RawPatch(types.MergePatchType, []byte(noAnnotation)))).To(Succeed())
	w.g.Eventually(func() map[string]string { return w.get().Annotations }).WithTimeout(patience).Should(
		HaveKeyWithValue(controlplanev1.FromBackupAnnotation, ""), "a Git tool that removes the annotation accepts nothing")

	tokenWorks.Store(true)
	w.poke("the token is corrected")
	w.g.Eventually(func() map[string]string { return w.get().Annotations }).WithTimeout(patience).ShouldNot(HaveKey(controlplanev1.FromBackupAnnotation))
	w.g.Expect(w.machines()).To(ConsistOf(HaveField("UID", m.UID)))
}
