package repository

import (
	"os"
	"testing"

	. "github.com/onsi/gomega"
)

// withPort returns a repository whose three managers listen on the same port.
func withPort(t *testing.T, port string) Repository {
	t.Helper()
	g := NewWithT(t)
	r, err := lay(t.TempDir(), source(t))
	g.Expect(err).NotTo(HaveOccurred())
	for _, p := range r.providers()[:3] {
		content := components + "        args: ['--v=${LEVEL:=0}']\n        ports: [{containerPort: " + port + "}]\n"
		g.Expect(os.WriteFile(p.path, []byte(content), 0o600)).To(Succeed())
	}
	return r
}

func TestManagersOnServersShareNoPort(t *testing.T) {
	g := NewWithT(t)
	r := withPort(t, "9443")
	g.Expect(r.AdaptToServers()).To(Succeed())
	for i, parts := range [][]string{
		{"programs/capi-core", "containerPort: 9443", "--webhook-port=9443", "--v=${LEVEL:=0}"},
		{"programs/drover", "containerPort: 9453", "--webhook-port=9453"},
		{"programs/drover", "containerPort: 9463", "--webhook-port=9463", "--decision-trace=" + TraceFile},
	} {
		for _, part := range parts {
			g.Expect(os.ReadFile(r.providers()[i].path)).To(ContainSubstring(part))
		}
	}
}

func TestAnUnknownPortIsRefused(t *testing.T) {
	NewWithT(t).Expect(withPort(t, "1234").AdaptToServers()).To(MatchError(ContainSubstring("no flag is known for port 1234")))
}
