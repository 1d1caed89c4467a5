package compat

import (
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
)

// fileTimeout limits the work on one file, which takes about a minute.
const fileTimeout = 30 * time.Minute

// check applies one sample and records the result.
type check struct {
	*runner
	sample *sample
	row    *row
	// meant contains the accepted objects, after known mistakes were corrected.
	meant []*unstructured.Unstructured
	// incomplete is true if a Cluster or ClusterClass was refused.
	incomplete bool
	// relaxed contains the objects with unknown fields, which kubectl accepts only with --validate=warn.
	relaxed []*unstructured.Unstructured
	// oldDiffers is true if the objects have a different meaning in the old version.
	oldDiffers bool
}

func (r *runner) checkOne(ctx context.Context, s *sample) row {
	result := row{file: s.path, objects: len(s.objects), notes: s.notes}
	if s.unreadable != nil {
		result.fault("failed to read the file: %s", oneLine(s.unreadable.Error()))
		return result
	}
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, fileTimeout)
	defer cancel()
	c := &check{runner: r, sample: s, row: &result}
	if err := c.run(ctx); err != nil {
		result.fault("%v", err)
	}
	result.took = time.Since(began)
	return result
}

func (c *check) run(ctx context.Context) error {
	if err := c.makeReady(ctx); err != nil {
		return err
	}
	outcomes, warnings, err := c.kubectl.apply(ctx, c.sample.objects)
	if err != nil {
		return err
	}
	if err := c.judge(ctx, outcomes); err != nil {
		return err
	}
	for _, warning := range warnings {
		// Cluster API returns this warning for every object in its old version.
		if !strings.Contains(warning, "is deprecated; use "+clusterv1.GroupVersion.Group) {
			c.row.note("warns: %s", warning)
		}
	}
	if err := c.throughOldVersion(ctx); err != nil {
		return err
	}
	if c.incomplete {
		return nil // a note says what is refused
	}
	if err := c.awaitCondition(ctx, classKind, clusterv1.ClusterClassVariablesReadyCondition); err != nil {
		return err
	}
	clusters, err := c.list(ctx, clusterKind)
	if err != nil {
		return err
	}
	if len(clusters) == 0 {
		c.row.note("makes no cluster")
		return nil
	}
	return c.runClusters(ctx)
}

// runClusters waits until the clusters are settled, and then makes changes that must not replace a machine.
func (c *check) runClusters(ctx context.Context) error {
	for _, step := range []func(context.Context) error{
		func(ctx context.Context) error {
			return c.awaitCondition(ctx, clusterKind, clusterv1.ClusterTopologyReconciledCondition)
		},
		c.settle,
		func(ctx context.Context) error { return c.unchanged(ctx, "applied again", c.applyAgain) },
		func(ctx context.Context) error { return c.unchanged(ctx, "applied as "+oldVersion, c.applyOldVersion) },
		c.reconcile, c.verifyMachines, c.boot,
	} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// awaitCondition waits until a condition is true for each object of a kind that has the condition. Only Clusters with a
// topology have the condition of the topology.
func (c *check) awaitCondition(ctx context.Context, kind schema.GroupVersionKind, condition string) error {
	return waitFor(ctx, kind.Kind+" to be "+condition, settleTimeout, func(ctx context.Context) (string, error) {
		objects, err := c.list(ctx, kind)
		if err != nil {
			return "", err
		}
		for i := range objects {
			o := &objects[i]
			if said := conditionOf(o, condition); (isA(o, classKind) || isTopology(o)) && said.Status != metav1.ConditionTrue {
				return describe(o) + " says: " + oneLine(said.Message), nil
			}
		}
		return "", nil
	})
}

// makeReady creates the objects that exist before a user applies the file.
func (c *check) makeReady(ctx context.Context) error {
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: c.sample.name}}
	if err := c.client.Create(ctx, namespace); err != nil {
		return fmt.Errorf("make namespace %s: %w", namespace.Name, err)
	}
	if len(c.sample.added) == 0 {
		return nil
	}
	outcomes, _, err := c.kubectl.apply(ctx, c.sample.added)
	if err != nil {
		return err
	}
	for _, o := range outcomes {
		if o.refusal != "" && !o.onlyStrict {
			c.row.note("%s, which another file has, is refused: %s", describe(o.object), o.refusal)
		}
	}
	return nil
}

// judge counts accepted objects, and corrects known mistakes.
func (c *check) judge(ctx context.Context, outcomes []outcome) error {
	for _, o := range outcomes {
		if o.refusal == "" {
			c.row.accepted++
		}
		for mended := map[*slip]bool{}; o.refusal != ""; {
			s := findSlip(o.refusal)
			if s == nil || mended[s] {
				c.refused(o)
				break
			}
			mended[s] = true
			c.row.note("%s", s.explained(o))
			if o.onlyStrict {
				c.relaxed = append(c.relaxed, o.object)
				break
			}
			if s.mend == nil {
				break
			}
			var err error
			if o, err = c.kubectl.applyOne(ctx, s.mended(o.object)); err != nil {
				return err
			}
		}
		if o.refusal == "" || o.onlyStrict {
			c.meant = append(c.meant, o.object)
		} else if isA(o.object, classKind) || isA(o.object, clusterKind) {
			c.incomplete = true
		}
	}
	return nil
}

// refused reports a refusal that no known mistake explains. Refusals of objects of other providers are not faults of
// Drover, but no server is checked without its Cluster and ClusterClass.
func (c *check) refused(o outcome) {
	if isOurs(o.object) || isA(o.object, clusterKind) || isA(o.object, classKind) {
		c.row.fault("%s refused: %s", describe(o.object), o.refusal)
		return
	}
	c.row.note("%s refused by its own provider: %s", describe(o.object), o.refusal)
}
