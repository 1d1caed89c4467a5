package gitops

import (
	"maps"
	"testing"

	"github.com/google/cel-go/cel"
	. "github.com/onsi/gomega"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/yaml"
)

// Flux parses an expression without declarations, and passes the fields of the object as variables.
func TestExpressionOfThePageForClustersWithATopology(t *testing.T) {
	g := NewWithT(t)
	var manifest struct {
		Spec struct{ HealthCheckExprs []struct{ Current string } }
	}
	g.Expect(yaml.Unmarshal([]byte(block(t, "Clusters with a ClusterClass", "healthCheckExprs")), &manifest)).To(Succeed())
	env, err := cel.NewEnv(cel.HomogeneousAggregateLiterals())
	g.Expect(err).NotTo(HaveOccurred())
	parsed, issues := env.Parse(manifest.Spec.HealthCheckExprs[0].Current)
	g.Expect(issues.Err()).NotTo(HaveOccurred())
	program, err := env.Program(parsed)
	g.Expect(err).NotTo(HaveOccurred())
	isCurrent := func(generation int64, values map[string]string) any {
		var conditions []any
		for kind, value := range values {
			conditions = append(conditions, map[string]any{"type": kind, "status": value, "observedGeneration": int64(1)})
		}
		out, _, err := program.Eval(map[string]any{"metadata": map[string]any{"generation": generation}, "status": map[string]any{"conditions": conditions}})
		g.Expect(err).NotTo(HaveOccurred())
		return out.Value()
	}

	atRest := map[string]string{
		clusterv1.ClusterTopologyReconciledCondition: "True", clusterv1.ClusterAvailableCondition: "True",
		clusterv1.ClusterRollingOutCondition: "False", clusterv1.ClusterScalingUpCondition: "False", clusterv1.ClusterScalingDownCondition: "False",
	}
	g.Expect(isCurrent(1, atRest)).To(BeTrue())
	g.Expect(isCurrent(2, atRest)).To(BeFalse(), "the conditions belong to the previous spec")
	for kind, value := range atRest {
		other := maps.Clone(atRest)
		other[kind] = map[string]string{"True": "False", "False": "True"}[value]
		g.Expect(isCurrent(1, other)).To(BeFalse(), kind)
		delete(other, kind)
		g.Expect(isCurrent(1, other)).To(BeFalse(), "without %s", kind)
	}
}
