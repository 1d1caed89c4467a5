package management

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/cluster-api/util"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	"github.com/drover-project/drover/lab/internal/await"
)

// discoveryPeriod is the time between two checks whether clients can discover a kind.
const discoveryPeriod = 250 * time.Millisecond

// AwaitNodes waits until this number of Nodes is ready. The wait is limited only by ctx.
func (p *Plane) AwaitNodes(ctx context.Context, count int) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	c, err := installClient(p.rest)
	if err != nil {
		return err
	}
	ready := sets.New[string]()
	err = await.Object(ctx, c, &corev1.NodeList{}, func(node *corev1.Node) bool {
		ready.Delete(node.Name)
		if util.IsNodeReady(node) {
			ready.Insert(node.Name)
		}
		return len(ready) >= count
	})
	if err != nil {
		return fmt.Errorf("%d of %d nodes are ready: %w", len(ready), count, err)
	}
	return nil
}

// AwaitKinds waits until the API server serves all kinds. names are the names of the definitions. The wait is limited
// only by ctx.
func AwaitKinds(ctx context.Context, config *rest.Config, names ...string) error {
	c, err := installClient(config)
	if err != nil {
		return err
	}
	kinds, err := await.Kinds(ctx, c, names...)
	if err != nil {
		return err
	}
	// On a busy computer, clients can discover the kinds only some time after the definitions are established.
	var last error
	err = wait.PollUntilContextCancel(ctx, discoveryPeriod, true, func(context.Context) (bool, error) {
		last = discover(config, kinds)
		return last == nil, nil
	})
	if err != nil {
		return errors.Join(err, last)
	}
	return nil
}

func discover(config *rest.Config, kinds []schema.GroupKind) error {
	httpClient, err := rest.HTTPClientFor(config)
	if err != nil {
		return fmt.Errorf("discover kinds: %w", err)
	}
	defer httpClient.CloseIdleConnections()
	// A mapper caches its result, so each check creates a new mapper.
	mapper, err := apiutil.NewDynamicRESTMapper(config, httpClient)
	if err != nil {
		return fmt.Errorf("discover kinds: %w", err)
	}
	for _, kind := range kinds {
		if _, err := mapper.RESTMapping(kind); err != nil {
			return fmt.Errorf("discover %s: %w", kind, err)
		}
	}
	return nil
}
