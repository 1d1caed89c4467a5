package health_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/flowcontrol"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/drover-project/drover/internal/workload/health"
)

// readDaemonSets reads checks of 50 DaemonSets each, and calls listPods in place of each request for pods.
func readDaemonSets(t *testing.T, count int, pods int32, listPods func(context.Context) error) {
	objects, checks := fake.NewClientBuilder(), []check{}
	for i := range count {
		namespace := fmt.Sprint("part-", i/50)
		if i%50 == 0 {
			checks = append(checks, check{Name: namespace, Kind: "DaemonSet", Namespace: namespace, Selector: &metav1.LabelSelector{}})
		}
		selector, template := podsOf("agent")
		objects.WithObjects(&appsv1.DaemonSet{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: fmt.Sprint("agent-", i)},
			Spec:       appsv1.DaemonSetSpec{Selector: selector, Template: template}, Status: appsv1.DaemonSetStatus{DesiredNumberScheduled: pods},
		})
	}
	var listed atomic.Int32
	c := interceptor.NewClient(objects.Build(), interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
		if _, isPods := list.(*corev1.PodList); !isPods {
			return c.List(ctx, list, options...)
		}
		err := listPods(ctx)
		if err == nil {
			listed.Add(1)
		}
		return err
	}})
	health.Read(t.Context(), c, checks)
	NewWithT(t).Expect(listed.Load()).To(BeEquivalentTo(count))
}

func TestManySmallWorkloadsPassTheRateLimitOfTheManager(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		readDaemonSets(t, 300, 2, flowcontrol.NewTokenBucketRateLimiter(20, 30).Wait)
	})
}

func TestLargeWorkloadsTakeTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var running atomic.Int32
		readDaemonSets(t, 50, 5000, func(context.Context) error {
			defer running.Add(-1)
			if n := running.Add(1); n > 8 {
				return fmt.Errorf("%d full pages at the same time", n)
			}
			<-time.After(time.Second)
			return nil
		})
	})
}
