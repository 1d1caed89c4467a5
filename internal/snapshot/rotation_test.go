package snapshot

import (
	"testing"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/secrets"
)

// During a rotation, the data and the Secret of the cluster have different tokens, and both tokens are kept.
func TestSnapshotDuringARotationOfTheToken(t *testing.T) {
	f := running(t)
	f.Expect(secrets.KeepToken(t.Context(), api, api, client.ObjectKeyFromObject(f.cluster), secrets.TokenHash(token), token)).To(Succeed())
	f.patch(f.token, func() { f.token.Data[secrets.ValueKey] = []byte("the other token") })

	t.Log("an upload from before the change of the Secret is found again")
	uploaded := f.snapshot("uploaded", "")
	f.create(uploaded)
	f.await(uploaded, controlplanev1.SnapshotPendingReason)
	name := f.put("uploaded", 0, token)
	f.list()
	f.await(uploaded, controlplanev1.SnapshotAvailableReason)
	f.Expect(uploaded.Status.File).To(Equal(name))

	f.startEtcd(func() {})
	s := f.snapshot("during", "")
	f.create(s)
	f.await(s, controlplanev1.SnapshotAvailableReason)
	f.Expect(s.Status.TokenHash).To(Equal(secrets.TokenHash(token)))
}
