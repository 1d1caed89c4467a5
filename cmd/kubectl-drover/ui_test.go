package main

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"testing"

	. "github.com/onsi/gomega"
)

func TestUIPrintsNoAddressIfItCannotStart(t *testing.T) {
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) }))
	defer api.Close()
	busy, err := url.Parse(api.URL)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	for argument, message := range map[string]string{
		"-A":                    "sufficient RBAC rule",
		"--port=" + busy.Port(): "choose another with --port",
		"--port=65536":          "out of range",
		"--selector=a=(":        "invalid label selector",
		"prod":                  "unknown command",
	} {
		g, out, c := NewWithT(t), &printed{}, root()
		c.SetOut(out)
		c.SetArgs([]string{"ui", "--no-browser", "--kubeconfig", os.DevNull, "--server", api.URL, argument})
		g.Expect(c.ExecuteContext(t.Context())).To(MatchError(ContainSubstring(message)), argument)
		g.Expect(out.String()).To(BeEmpty())
	}
}
