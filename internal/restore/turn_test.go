package restore

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/onsi/gomega"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/snapshot/disk"
	"github.com/drover-project/drover/internal/snapshot/storage"
)

func TestSilentStorageHoldsTwoWorkersOfTheLoop(t *testing.T) {
	g := gomega.NewWithT(t)
	var waiting atomic.Int32
	buckets := storage.Storage{OpenDisk: func(_ context.Context, cp *controlplanev1.RKE2ControlPlane) (*disk.Disk, error) {
		if cp.Namespace == "silent" {
			waiting.Add(1)
			<-t.Context().Done()
		}
		return nil, http.ErrServerClosed
	}}
	look := func(namespace string) error {
		cp := &controlplanev1.RKE2ControlPlane{}
		cp.Namespace = namespace
		return lookInTurn(t.Context(), buckets, cp, &record.Record{Data: record.Data{HostPath: "copy"}})
	}
	for range looksPerNamespace {
		go func() { _ = look("silent") }()
	}
	g.Eventually(waiting.Load).Should(gomega.BeEquivalentTo(2))
	g.Expect(look("silent")).To(gomega.MatchError(errNoTurn))
	g.Expect(look("other")).To(gomega.MatchError(http.ErrServerClosed))
}
