package secrets_test

import (
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/drover-project/drover/internal/management/secrets"
)

func TestKeptToken(t *testing.T) {
	g, c := NewWithT(t), fake.NewClientBuilder().Build()
	keep := func(cluster, token string) *corev1.Secret {
		g.Expect(secrets.KeepToken(t.Context(), c, c, client.ObjectKey{Namespace: "shop", Name: cluster}, "0a1b", token)).To(Succeed())
		secret := &corev1.Secret{}
		g.Expect(c.Get(t.Context(), client.ObjectKey{Namespace: "shop", Name: "rke2-token-0a1b"}, secret)).To(Succeed())
		return secret
	}
	first := keep("prod", "password")
	g.Expect(keep("copy", "K10abc::server:password")).To(Equal(first), "the long form of the same token changes nothing")

	first.Data[secrets.ValueKey] = []byte("overwritten")
	g.Expect(c.Update(t.Context(), first)).To(Succeed())
	keep("copy", "password")
	token, cluster, err := secrets.LookupKeptToken(t.Context(), c, "shop", "0a1b")
	g.Expect([]string{token, cluster}, err).To(Equal([]string{"password", "prod"}))

	for _, hash := range []string{"", "ffff", "a/b"} {
		_, _, err = secrets.LookupKeptToken(t.Context(), c, "shop", hash)
		g.Expect(secrets.IsNotFound(err)).To(BeTrue(), hash)
	}
}
