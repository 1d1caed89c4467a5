package doctor

import (
	"context"
	"errors"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/drover-project/drover/internal/plugin/check"
)

// afterFailures returns an installation whose first dry runs fail.
func afterFailures(failures int, patience time.Duration) *installation {
	c := interceptor.NewClient(fake.NewClientBuilder().Build(), interceptor.Funcs{
		Create: func(context.Context, client.WithWatch, client.Object, ...client.CreateOption) error {
			if failures == 0 {
				return nil
			}
			failures--
			return apierrors.NewInternalError(errors.New("x509: certificate signed by unknown authority"))
		},
	})
	return &installation{Doctor: Doctor{Client: c, Patience: patience}}
}

func TestWebhooksOfANewInstallationAreAwaited(t *testing.T) {
	g := NewWithT(t)
	g.Expect(afterFailures(1, time.Hour).awaitWebhooks(t.Context())).To(BeEmpty())
	g.Expect(afterFailures(1000, time.Millisecond).awaitWebhooks(t.Context())).To(And(HaveLen(2), HaveEach(HaveField("Result", check.Blocked))))
}
