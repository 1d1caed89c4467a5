package ui

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/test/support/need"
)

func serve(t *testing.T) (*Server, *url.URL) {
	t.Helper()
	g, board := NewWithT(t), NewBoard("title")
	board.Show(fleet.View{Clusters: []fleet.Cluster{{Namespace: "shop", ControlPlane: "private-name"}}})
	s, err := Listen(t.Context(), 0, board, nil)
	g.Expect(err).NotTo(HaveOccurred())
	ended := make(chan error)
	go func() { ended <- s.Serve(t.Context()) }()
	t.Cleanup(func() { g.Expect(<-ended).To(Succeed()) })
	address, err := url.Parse(s.URL())
	g.Expect(err).NotTo(HaveOccurred())
	return s, address
}

func TestOnlyALocalReadWithTheTokenGetsData(t *testing.T) {
	s, address := serve(t)
	other, _ := serve(t)
	NewWithT(t).Expect(address.Hostname()).To(Equal("127.0.0.1"))
	NewWithT(t).Expect(address.Fragment).To(MatchRegexp(`^token=\w{26,}$`))
	for _, c := range []struct {
		name, method, path, host, token string
		status                          int
		data                            bool
	}{
		{"all is right", "GET", "/api/clusters", "", s.token, 200, true},
		{"a tunnel", "GET", "/api/clusters", "localhost:9000", s.token, 200, true},
		{"the page has no data", "GET", "/", "", "", 200, false},
		{"no token", "GET", "/api/clusters", "", "", 401, false},
		{"details without token", "GET", "/api/clusters/shop/private-name", "", "", 401, false},
		{"the token of another run", "GET", "/api/clusters", "", other.token, 401, false},
		{"part of the token", "GET", "/api/clusters", "", s.token[:25], 401, false},
		{"the token in the query", "GET", "/api/clusters?token=" + s.token, "", "", 401, false},
		{"another host", "GET", "/api/clusters", "example.com:" + address.Port(), s.token, 403, false},
		{"a similar host", "GET", "/", "localhost.example.com", s.token, 403, false},
		{"a write", "POST", "/api/clusters", "", s.token, 405, false},
		{"a preflight", "OPTIONS", "/api/clusters", "", s.token, 405, false},
		{"a cluster outside of the flags is not read", "GET", "/api/clusters/other/private-name", "", s.token, 200, false},
		{"a source file", "GET", "/server.go", "", s.token, 404, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := NewWithT(t)
			request, err := http.NewRequest(c.method, "http://"+address.Host+c.path, nil)
			g.Expect(err).NotTo(HaveOccurred())
			request.Host = c.host
			request.Header.Set("Authorization", "Bearer "+c.token)
			response, err := http.DefaultClient.Do(request)
			g.Expect(err).NotTo(HaveOccurred())
			body, err := io.ReadAll(response.Body)
			g.Expect(errors.Join(err, response.Body.Close())).To(Succeed())
			g.Expect(response.StatusCode).To(Equal(c.status))
			g.Expect(strings.Contains(string(body), "private-name")).To(Equal(c.data))
			g.Expect(fmt.Sprint(response.Header, string(body))).NotTo(Or(ContainSubstring(s.token), ContainSubstring("Access-Control")))
			g.Expect(response.Header.Get("Content-Security-Policy")).To(And(HavePrefix("default-src 'none'"), Not(ContainSubstring("unsafe"))))
			g.Expect(response.Header.Get("Referrer-Policy")).To(Equal("no-referrer"))
		})
	}
}

func TestAPageGetsOnlyWhatItLacks(t *testing.T) {
	g, board := NewWithT(t), NewBoard("")
	a, b := fleet.Cluster{Namespace: "n", ControlPlane: "a"}, fleet.Cluster{Namespace: "n", ControlPlane: "b"}
	var last changes
	show := func(disconnected error, clusters ...fleet.Cluster) changes {
		board.Show(fleet.View{Clusters: clusters, Disconnected: disconnected})
		last = board.since(fmt.Sprint(last.Revision))
		return last
	}
	g.Expect(show(nil, a, b)).To(And(HaveField("Order", []string{"n/a", "n/b"}), HaveField("Clusters", HaveLen(2))))
	g.Expect(show(errors.New("lost"), a, b)).To(And(HaveField("Order", BeNil()), HaveField("Clusters", BeEmpty()), HaveField("Disconnected", "lost")))
	b.State = fleet.Blocked
	g.Expect(show(nil, b, a)).To(Equal(changes{Revision: last.Revision, Order: []string{"n/b", "n/a"}, Clusters: map[string]fleet.Cluster{"n/b": b}}))
	for _, foreign := range []string{"", "text", "3", fmt.Sprint(last.Revision + 1)} {
		g.Expect(board.since(foreign).Clusters).To(HaveLen(2), foreign)
	}
	g.Expect(json.Marshal(show(nil))).To(ContainSubstring(`"order":[]`), "the last cluster is deleted")
}

func TestThePageTurnsNoTextIntoMarkup(t *testing.T) {
	g := NewWithT(t)
	scripts, err := fs.Glob(page, "page/*.js")
	g.Expect(scripts, err).To(ContainElement("page/main.js"))
	for _, name := range scripts {
		g.Expect(page.ReadFile(name)).NotTo(MatchRegexp(`(inner|outer|Adjacent)HTML|document\.write|DOMParser|https?://`), name)
	}
}

func TestTheBrowserGetsTheTokenInAPrivateFile(t *testing.T) {
	need.Capability(t, runtime.GOOS == "linux", "Linux")
	g, folder := NewWithT(t), t.TempDir()
	t.Setenv("PATH", folder)
	const address = "http://127.0.0.1:1/#token=SECRET"
	g.Expect(Open(t.Context(), address)).To(MatchError(ContainSubstring("failed to open a browser")))

	g.Expect(os.WriteFile(filepath.Join(folder, "xdg-open"), []byte("#!/bin/sh\necho \"$@\" >\"$PATH/arguments\"\n"), 0o700)).To(Succeed())
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error, 1)
	go func() { ended <- Open(ctx, address) }()
	var file string
	g.Eventually(func() string {
		arguments, _ := os.ReadFile(filepath.Join(folder, "arguments"))
		file = strings.TrimSpace(string(arguments))
		return file
	}, "3m").ShouldNot(BeEmpty())
	g.Expect(file).NotTo(ContainSubstring("SECRET"))
	g.Expect(os.ReadFile(file)).To(ContainSubstring(address))
	g.Expect(os.Stat(file)).To(HaveField("Mode()", fs.FileMode(0o600)))
	cancel()
	g.Expect(<-ended).To(Succeed())
	g.Expect(file).NotTo(BeAnExistingFile())
}
