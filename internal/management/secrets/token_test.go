package secrets

import (
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

func tokenSecret(name, value string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: name}, Data: map[string][]byte{ValueKey: []byte(value)}}
}

func TestTokensOfANewClusterAreText(t *testing.T) {
	for _, value := range []string{"abc\n", "\uFEFFabc\r\n", powerShell("abc\n")} {
		for _, ownAgentToken := range []bool{false, true} {
			g, c := NewWithT(t), fake.NewFakeClient(tokenSecret("demo-token", value))
			if ownAgentToken {
				g.Expect(c.Create(t.Context(), tokenSecret("demo-token-agent", value))).To(Succeed())
			}
			agent, err := EnsureAgentToken(t.Context(), c, c, demo, owner)
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(agent == "abc").To(Equal(ownAgentToken))
			g.Expect(LookupToken(t.Context(), c, demo)).To(Equal("abc"))
		}
	}
}

func TestTokenInUseKeepsItsByteOrderMark(t *testing.T) {
	g, c := NewWithT(t), fake.NewFakeClient(tokenSecret("demo-token", "\uFEFFabc\r\n"))
	g.Expect(LookupToken(t.Context(), c, demo)).To(Equal("\uFEFFabc"), "adopted")
	g.Expect(c.Create(t.Context(), tokenSecret("demo-token-agent", "a"))).To(Succeed())
	g.Expect(LookupToken(t.Context(), c, demo)).To(Equal("\uFEFFabc"), "created by an earlier release")

	g.Expect(EnsureAgentToken(t.Context(), c, c, demo, owner)).To(Equal("a"))
	g.Expect(PreserveTokens(t.Context(), c, c, demo, "abc", "a")).To(Succeed())
	g.Expect(LookupToken(t.Context(), c, demo)).To(Equal("abc"), "restored without a mark")
	g.Expect(PreserveTokens(t.Context(), c, c, demo, "\uFEFFabc", "a")).To(Succeed())
	g.Expect(EnsureAgentToken(t.Context(), c, c, demo, owner)).To(Equal("a"))
	g.Expect(LookupToken(t.Context(), c, demo)).To(Equal("\uFEFFabc"), "restored with a mark")
}

func TestHashDecidesHowAKeptTokenIsRead(t *testing.T) {
	for _, want := range []string{"abc", "\uFEFFabc"} {
		hash := TokenHash(want)
		c := fake.NewFakeClient(tokenSecret(KeptToken(hash), "\uFEFFabc\r\n"))
		if got, _, err := LookupKeptToken(t.Context(), c, "demo", hash); got != want || err != nil {
			t.Errorf("got %q, %v, want %q", got, err, want)
		}
	}
}
