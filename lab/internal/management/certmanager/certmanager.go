// Package certmanager replaces cert-manager for the manifests of Cluster API providers. Each Certificate with a
// self-signed Issuer gets its Secret, and the CA is written into the webhook configurations and kinds that name a
// Certificate. Unlike with cert-manager, all certificates have the same CA.
package certmanager

import (
	"context"
	"encoding/base64"
	"fmt"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/drover-project/drover/lab/internal/await"
)

// syncTimeout limits the first read of all objects.
const syncTimeout = time.Minute

// IssueFunc returns a certificate for servers with these DNS names, and its key, both PEM.
type IssueFunc func(names ...string) (cert, key []byte, err error)

// Start installs the kinds and the namespace, starts the controllers, and returns when the controllers have read all
// objects. The controllers end with ctx. ca (PEM) verifies the certificates of issue.
func Start(ctx context.Context, config *rest.Config, ca []byte, issue IssueFunc, log logr.Logger) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("stand-in for cert-manager: %w", err)
		}
	}()
	if err := install(ctx, config); err != nil {
		return err
	}
	manager, err := ctrl.NewManager(config, ctrl.Options{Metrics: metricsserver.Options{BindAddress: "0"}, Logger: log})
	if err != nil {
		return err
	}
	if err := (&issuer{client: manager.GetClient(), issue: issue, ca: ca}).setUp(manager); err != nil {
		return err
	}
	for _, kind := range injectable {
		i := &injector{client: manager.GetClient(), kind: kind, ca: base64.StdEncoding.EncodeToString(ca)}
		if err := ctrl.NewControllerManagedBy(manager).For(object(kind)).Complete(i); err != nil {
			return err
		}
	}
	return await.Manager(ctx, manager, syncTimeout)
}
