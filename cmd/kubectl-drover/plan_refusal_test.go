package main

import (
	"bytes"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	rbacv1 "k8s.io/api/rbac/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/internal/plugin/manifest"
)

func (w *fixture) planRefuses(t *testing.T) {
	g := NewWithT(t)
	before, after := &controlplanev1.RKE2ControlPlane{}, &controlplanev1.RKE2ControlPlane{}
	g.Expect(w.api.Get(t.Context(), client.ObjectKeyFromObject(w.cp), before)).To(Succeed())
	days := func(text string) string {
		return `rollout: {windows: [{start: "22:00", length: 1m, days: ` + text + `}]}`
	}
	const short = "rollout: {inPlace: {healthTimeoutSeconds: 1}}"
	for spec, want := range map[string]string{
		days("[Someday]"): "Monday, Tuesday", days(`[""]`): "days[0]: Required value", days("[null]"): "days[0]: Required value",
		"rollout: {windows: [null]}": "windows[0]: Required value", "rollout: {windows: [{}]}": "windows[0]: Required value",
		days("[]"): "windows[0].days",
		// Only the API server has these rules.
		days("[Monday, Monday]"): "Duplicate value", short: "healthTimeoutSeconds",
		"serverConfig: {cni: weave}": "spec.serverConfig.cni",
		"files: [{path: /a, contentFrom: {secret: {name: a, key: a}, configMap: {name: a, key: a}}}]": "Only configMap or secret",
	} {
		got, err := w.planned(t, inspect.Proposal{}, manifestHead+"spec: {"+spec+"}")
		g.Expect(err).To(MatchError(errBlocked), spec)
		g.Expect(got.Refused).To(ContainElement(ContainSubstring(want)), spec)
	}

	got, _ := w.planned(t, inspect.Proposal{Replicas: before.Spec.Replicas}, manifestHead+"spec: {replicas: 0, "+days("[wednesday]")+"}")
	g.Expect(got.Refused).To(BeEmpty())
	g.Expect(got.Warnings).NotTo(ContainElement(ContainSubstring("kubectl apply may refuse")))
	g.Expect(w.api.Get(t.Context(), client.ObjectKeyFromObject(w.cp), after)).To(Succeed())
	g.Expect(after.ResourceVersion).To(Equal(before.ResourceVersion))

	got, _ = w.planned(t, inspect.Proposal{}, manifestHead+"spec: {rollout: {windows: []}}")
	g.Expect(got.Warnings).To(ContainElement(ContainSubstring("a rollout may begin at any time")))

	viewer := w.sessionWith(w.operator("reader-of-all", rbacv1.PolicyRule{APIGroups: []string{"*"}, Resources: []string{"*"}, Verbs: []string{"get", "list"}}))
	m, err := manifest.Read(strings.NewReader(manifestHead+"spec: {"+short+"}"), "input")
	g.Expect(err).NotTo(HaveOccurred())
	var out bytes.Buffer
	g.Expect((&planning{proposal: inspect.Proposal{Manifest: m}}).run(t.Context(), viewer, &out)).To(Succeed())
	g.Expect(out.String()).To(ContainSubstring("a dry run needs the permission to patch"))
}
