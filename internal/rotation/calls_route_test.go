package rotation

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/cri-streaming/pkg/streaming/portforward"

	"github.com/drover-project/drover/internal/model"
)

// supervisorPod forwards each port to a supervisor.
type supervisorPod func(context.Context) (net.Conn, error)

func (dial supervisorPod) PortForward(ctx context.Context, _, _ string, _ int32, stream io.ReadWriteCloser) error {
	target, err := dial(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = target.Close() }()
	go func() { _, _ = io.Copy(target, stream); _ = target.Close() }()
	_, _ = io.Copy(stream, target)
	return nil
}

// The Machine has no address, as if the management cluster could not reach the host.
func TestCallThroughAPortForward(t *testing.T) {
	w := newCallWorld(t, 1, aescbc)
	pod := supervisorPod(w.caller.Connector.SupervisorRoutes("a")[1])
	api := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, req *http.Request) {
		if req.URL.String() != "/api/v1/namespaces/kube-system/pods/kube-apiserver-a/portforward?ports=9345" {
			http.NotFound(out, req)
			return
		}
		portforward.ServePortForward(out, req, pod, "a", "", &portforward.V4Options{Ports: []int32{9345}}, time.Minute, time.Minute, nil)
	}))
	t.Cleanup(api.Close)
	w.apiServer, w.caller.Connector.SupervisorRoutes = api.URL, nil
	w.begin(model.Token)
	w.finishRounds(1)
	w.Expect(w.datastore).To(HaveKey(w.kept(w.r.ToToken)))
}
