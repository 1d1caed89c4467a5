package main

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"regexp"
	"slices"
	"testing"
	"time"

	. "github.com/onsi/gomega"
)

// ui opens a cluster with the permissions that the manual lists.
func (w statusWorld) ui(t *testing.T) {
	g, out, c := NewWithT(t), &printed{}, root()
	kubeconfig := w.operator("browser", slices.Concat(documentedRules(t, "status"), documentedRules(t, "ui"))...)
	chosen := []string{"-n", "demo", "-l", "env=prod", "--kubeconfig", kubeconfig}
	// The API server needs a moment to know new roles.
	g.Eventually(func() (string, error) { return command(t, append([]string{"status"}, chosen...)...) }).WithTimeout(time.Minute).ShouldNot(BeEmpty())
	c.SetOut(out)
	c.SetArgs(append([]string{"ui", "--no-browser"}, chosen...))
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- c.ExecuteContext(ctx) }()
	address := regexp.MustCompile(`(http://\S+)#token=(\w+)`)
	g.Eventually(out.String).WithTimeout(time.Minute).Should(MatchRegexp(address.String()))
	match := address.FindStringSubmatch(out.String())
	request, err := http.NewRequest(http.MethodGet, match[1]+"api/clusters/demo/a-cp", nil)
	g.Expect(err).NotTo(HaveOccurred())
	request.Header.Set("Authorization", "Bearer "+match[2])
	response, err := http.DefaultClient.Do(request)
	g.Expect(err).NotTo(HaveOccurred())
	defer func() { _ = response.Body.Close() }()
	g.Expect(io.ReadAll(response.Body)).To(And(ContainSubstring(`"events":`), Not(ContainSubstring(`"problem":`))))
	stop()
	g.Expect(<-ended).To(Succeed())
}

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
