package bootstrap

import (
	"testing"

	. "github.com/onsi/gomega"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/test/support/clustertest"
)

// The cache may not contain the status yet. The data are then written again, but one event reports them. A repeated
// event would cause another write after six minutes.
func TestRepeatedDataAreNotNew(t *testing.T) {
	w := newWorld(t)
	w.provision()
	w.secrets()
	w.server("cp-1", nil)
	w.hasData("cp-1")
	created, err := (&Reconciler{Client: api, APIReader: api}).saveData(w.ctx, w.target("cp-1"), &render.Output{Data: []byte("again")}, nil)
	w.Expect(err).NotTo(HaveOccurred())
	w.Expect(created).To(BeFalse())
	w.Expect(w.hasData("cp-1").Data).To(HaveKeyWithValue(bootstrapv1.DataSecretValueKey, []byte("again")))
}

func TestRefusalDoesNotQuoteTheData(t *testing.T) {
	w := newWorld(t)
	w.provision()
	w.secrets()
	w.server("cp-1", nil)
	secret := w.hasData("cp-1")
	r := &Reconciler{Client: clustertest.QuotingAdmission{Client: api}, APIReader: api}
	_, saved := r.saveData(w.ctx, w.target("cp-1"), &render.Output{Data: []byte("again")}, nil)
	for _, err := range []error{saved, r.recordInputs(w.ctx, secret, poolRecord{})} {
		w.Expect(err).To(MatchError(And(ContainSubstring("cp-1: status 403"), Not(ContainSubstring(clustertest.Quote)))))
	}
}
