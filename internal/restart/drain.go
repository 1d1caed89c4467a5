package restart

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/drainrule"
	"github.com/drover-project/drover/internal/workload/pdb"
)

// maxNamed is the number of pods that a message names.
const maxNamed = 3

// drain cordons the Node and evicts its pods once. The Machine's settings for a drain apply as in a deletion.
// drain also sets the fields of the record that are about the timeout.
func (c *Changer) drain(ctx context.Context, cluster *workload.Cluster, s *Subject, r *ChangeRecord) (model.ChangeState, string, error) {
	r.DrainEndsAt = metav1.Time{}
	r.Protected = model.ProtectedPods{}
	if _, excluded := s.Machine.Annotations[clusterv1.ExcludeNodeDrainingAnnotation]; excluded {
		return model.ChangeSucceeded, "the Machine is excluded from drains", nil
	}
	if alone, err := cluster.HasOneNode(ctx); err != nil || alone {
		return model.ChangeSucceeded, "the pods stay, because the cluster has no other Node", err
	}
	if limit := time.Duration(ptr.Deref(s.Machine.Spec.Deletion.NodeDrainTimeoutSeconds, 0)) * time.Second; limit > 0 {
		now := c.now()
		left := limit - c.ages.of(r.ID+" drain", now)
		if left < 0 {
			var err error
			r.Protected, err = c.protected(ctx, cluster, s)
			return model.ChangeSucceeded, "nodeDrainTimeoutSeconds has passed", err
		}
		r.DrainEndsAt = metav1.NewTime(now.Add(left))
	}
	node, err := cluster.Node(ctx, s.node())
	if err != nil || node == nil {
		return model.ChangeRunning, "Node " + s.node() + " does not exist", err
	}
	if err := cluster.PatchNode(ctx, node, cordon); err != nil {
		return "", "", err
	}
	left, err := c.evict(ctx, cluster, s)
	if err != nil || len(left) == 0 {
		return model.ChangeSucceeded, "", err
	}
	if len(left) > maxNamed {
		left = append(left[:maxNamed], fmt.Sprintf("%d more pods", len(left)-maxNamed))
	}
	return model.ChangeRunning, strings.Join(left, "; "), nil
}

func (c *Changer) protected(ctx context.Context, cluster *workload.Cluster, s *Subject) (model.ProtectedPods, error) {
	rules, err := drainrule.For(ctx, c.Live, s.Cluster, s.Machine)
	if err != nil {
		return model.ProtectedPods{}, err
	}
	names, err := pdb.Protected(ctx, cluster, rules, s.node())
	return model.Protect(names), err
}

func cordon(node *corev1.Node) {
	if !node.Spec.Unschedulable {
		node.Spec.Unschedulable = true
		metav1.SetMetaDataAnnotation(&node.ObjectMeta, controlplanev1.CordonedAnnotation, "")
	}
}

// evict evicts the pods with the lowest order, and returns what the drain waits for, refusals first.
func (c *Changer) evict(ctx context.Context, cluster *workload.Cluster, s *Subject) ([]string, error) {
	pods, err := c.nextPods(ctx, cluster, s)
	if err != nil {
		return nil, err
	}
	var refused, waiting []string
	orphans := pdb.NewOrphans(cluster)
	for _, pod := range pods {
		name := "pod " + pod.Namespace + "/" + pod.Name
		if pod.completes {
			waiting = append(waiting, name+" must complete")
			continue
		}
		if pod.DeletionTimestamp.IsZero() {
			refusal, err := orphans.Refusal(ctx, pod.Pod)
			if err == nil && refusal == "" {
				refusal, err = cluster.Evict(ctx, pod.Pod)
			}
			if err != nil {
				return nil, err
			}
			if refusal != "" {
				refused = append(refused, name+" can't be evicted: "+refusal)
				continue
			}
		}
		waiting = append(waiting, name+" is terminating")
	}
	slices.Sort(refused)
	slices.Sort(waiting)
	return append(refused, waiting...), nil
}

// drained is a pod that has to leave the Node.
type drained struct {
	*corev1.Pod
	// completes is true if the pod is awaited instead of evicted.
	completes bool
	order     int32
}

// nextPods returns the pods with the lowest order that have to leave the Node. A pod that has ended may stay.
func (c *Changer) nextPods(ctx context.Context, cluster *workload.Cluster, s *Subject) ([]drained, error) {
	pods, err := cluster.PodsOn(ctx, s.node())
	if err != nil {
		return nil, err
	}
	rules, err := drainrule.For(ctx, c.Live, s.Cluster, s.Machine)
	if err != nil {
		return nil, err
	}
	var next []drained
	for i := range pods {
		how, err := rules.Of(ctx, &pods[i], cluster.NamespaceLabels)
		if err != nil {
			return nil, err
		}
		pod := drained{Pod: &pods[i], completes: how.Behavior == clusterv1.MachineDrainRuleDrainBehaviorWaitCompleted, order: ptr.Deref(how.Order, 0)}
		switch phase := pod.Status.Phase; {
		case how.Behavior == clusterv1.MachineDrainRuleDrainBehaviorSkip, phase == corev1.PodSucceeded, phase == corev1.PodFailed:
		case len(next) == 0 || pod.order < next[0].order:
			next = []drained{pod}
		case pod.order == next[0].order:
			next = append(next, pod)
		}
	}
	return next, nil
}
