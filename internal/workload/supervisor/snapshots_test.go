package supervisor_test

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/client-go/util/cert"

	"github.com/drover-project/drover/internal/workload/supervisor"
)

// answering returns a client whose supervisor accepts one request for snapshots.
func answering(t *testing.T, request, answer string) supervisor.Client {
	t.Helper()
	g := NewWithT(t)
	chain, key, err := cert.GenerateSelfSignedCertKey("kubernetes.default.svc", nil, nil)
	g.Expect(err).NotTo(HaveOccurred())
	pair, err := tls.X509KeyPair(chain, key)
	g.Expect(err).NotTo(HaveOccurred())
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if got := r.Method + " " + r.URL.Path + " " + string(body); got != "POST /db/snapshot "+request {
			t.Errorf("the supervisor has got %s", got)
		}
		_, _ = io.WriteString(w, answer)
	}))
	server.TLS = &tls.Config{Certificates: []tls.Certificate{pair}}
	server.StartTLS()
	t.Cleanup(server.Close)
	route := func(ctx context.Context) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "tcp", server.Listener.Addr().String())
	}
	return supervisor.Client{Routes: []supervisor.Route{route}, CA: chain, Tokens: []string{"pw"}}
}

func TestSnapshotsAreTheLocalFiles(t *testing.T) {
	const list = `{"operation":"list","retention":0,"compress":false}`
	g := NewWithT(t)
	g.Expect(answering(t, list, `{"items":[
		{"spec":{"snapshotName":"a","location":"file:///db/snapshots/a"},"status":{"size":"2Ki","creationTime":"2026-03-09T09:00:00Z"}},
		{"spec":{"snapshotName":"b","location":"s3://backups/b"}}]}`).Snapshots(t.Context())).
		To(Equal([]supervisor.Snapshot{{Name: "a", Path: "/db/snapshots/a", Size: 2048, Modified: time.Date(2026, 3, 9, 9, 0, 0, 0, time.UTC)}}))
	g.Expect(answering(t, list, "<html>s3cret").Snapshots(t.Context())).Error().To(MatchError("the supervisor returned invalid data for /db/snapshot"))
}

// Without a retention of 0, RKE2 would delete older snapshots.
func TestSaveAndDeleteSnapshot(t *testing.T) {
	const save = `{"operation":"save","name":["a"],"retention":0,"compress":false}`
	g := NewWithT(t)
	g.Expect(answering(t, save, `{"created":["a-n0-1"]}`).SaveSnapshot(t.Context(), "a")).To(Equal("a-n0-1"))
	g.Expect(answering(t, save, `{}`).SaveSnapshot(t.Context(), "a")).Error().To(MatchError(ContainSubstring("has saved no snapshot")))
	g.Expect(answering(t, `{"operation":"delete","name":["a-n0-1"],"retention":0,"compress":false}`, `{"deleted":["a-n0-1"]}`).DeleteSnapshot(t.Context(), "a-n0-1")).To(Succeed())
}

func TestRequestsNameTheDirectory(t *testing.T) {
	c := answering(t, `{"operation":"list","dir":"/backup","retention":0,"compress":false}`, `{}`)
	c.SnapshotDirectory = "/backup"
	NewWithT(t).Expect(c.Snapshots(t.Context())).To(BeEmpty())
}

func TestNumberInANameIsNoTimeOfTheFile(t *testing.T) {
	c := answering(t, `{"operation":"list","retention":0,"compress":false}`, `{"items":[
		{"spec":{"snapshotName":"restore-a-1959601546838995","location":"file:///a"},"status":{"creationTime":"62099270-12-29T18:49:55Z"}},
		{"spec":{"snapshotName":"copy-2","location":"file:///b"},"status":{"creationTime":"1970-01-01T00:00:02Z"}}]}`)
	NewWithT(t).Expect(c.Snapshots(t.Context())).To(Equal([]supervisor.Snapshot{{Name: "restore-a-1959601546838995", Path: "/a"}, {Name: "copy-2", Path: "/b"}}))
}

func TestNumberTooLongForRKE2KeepsTheTimeOfTheFile(t *testing.T) {
	c := answering(t, `{"operation":"list","retention":0,"compress":false}`, `{"items":[
		{"spec":{"snapshotName":"a-20260309090000123456789","location":"file:///a"},"status":{"creationTime":"2026-03-09T09:00:00Z"}}]}`)
	NewWithT(t).Expect(c.Snapshots(t.Context())).To(ConsistOf(HaveField("Modified", time.Date(2026, 3, 9, 9, 0, 0, 0, time.UTC))))
}
