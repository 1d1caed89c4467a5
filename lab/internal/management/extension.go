package management

import (
	"context"
	"fmt"
	"net"
	"strconv"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	runtimev1 "sigs.k8s.io/cluster-api/api/runtime/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/management/provider"
)

// registerExtension tells Cluster API about the runtime extension of a ready process, if the process has one. At the
// first call, registerExtension returns when Cluster API has discovered the hooks.
func (p *Plane) registerExtension(ctx context.Context, process provider.Process) error {
	if !p.config.InPlaceUpdates || process.Webhook == nil || !process.Webhook.RuntimeExtension {
		return nil
	}
	scheme := runtime.NewScheme()
	if err := runtimev1.AddToScheme(scheme); err != nil {
		return err
	}
	c, err := client.NewWithWatch(p.rest, client.Options{Scheme: scheme})
	if err != nil {
		return err
	}
	err = c.Create(ctx, &runtimev1.ExtensionConfig{
		ObjectMeta: metav1.ObjectMeta{Name: process.Name},
		Spec: runtimev1.ExtensionConfigSpec{ClientConfig: runtimev1.ClientConfig{
			URL: "https://" + net.JoinHostPort(p.address(), strconv.Itoa(process.Webhook.Port)), CABundle: p.ca.pem(),
		}},
	})
	if apierrors.IsAlreadyExists(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("failed to create ExtensionConfig %s: %w", process.Name, err)
	}
	var last string
	err = await.Object(ctx, c, &runtimev1.ExtensionConfigList{}, func(config *runtimev1.ExtensionConfig) bool {
		last = conditions.GetMessage(config, runtimev1.ExtensionConfigDiscoveredCondition)
		return conditions.IsTrue(config, runtimev1.ExtensionConfigDiscoveredCondition)
	}, client.MatchingFields{"metadata.name": process.Name})
	if err != nil {
		return fmt.Errorf("failed to wait for the discovery of ExtensionConfig %s (last message: %q): %w", process.Name, last, err)
	}
	return nil
}
