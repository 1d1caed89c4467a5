package manifest

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

const (
	head   = "apiVersion: controlplane.cluster.x-k8s.io/v1beta2\nkind: RKE2ControlPlane\nmetadata: {name: cp}\n"
	secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: cp}\n"
)

func stored() *controlplanev1.RKE2ControlPlane {
	cp := &controlplanev1.RKE2ControlPlane{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "cp"}}
	cp.Spec.Version, cp.Spec.Replicas, cp.Spec.PreRKE2Commands = "v1.36.2+rke2r1", ptr.To[int32](3), []string{"true"}
	cp.Spec.Rollout.InPlace.Mode = controlplanev1.InPlacePrefer
	return cp
}

func apply(t *testing.T, text string, cp *controlplanev1.RKE2ControlPlane) ([]string, error) {
	m, err := Read(strings.NewReader(text), "a.yaml")
	if err != nil {
		return nil, err
	}
	after, err := m.Apply(t.Context(), cp)
	if err != nil {
		return nil, err
	}
	return ChangedFields(cp, after)
}

func TestApply(t *testing.T) {
	const upgrade = "spec: {version: v1.36.3+rke2r1}\n"
	for name, tc := range map[string]struct{ text, last, want string }{
		"no change":                {head + "spec: {replicas: 3}", "", ""},
		"omitted fields stay":      {head + upgrade, "", "spec.version"},
		"applied fields go":        {head + upgrade, `{"spec":{"preRKE2Commands":["true"]}}`, "spec.preRKE2Commands spec.version"},
		"null removes":             {head + "spec: {preRKE2Commands: null}", "", "spec.preRKE2Commands"},
		"nested fields":            {head + "spec: {agentConfig: {nodeLabels: [a=b]}, rollout: {inPlace: {mode: Require}}}", "", "spec.agentConfig.nodeLabels spec.rollout.inPlace.mode"},
		"an annotation":            {strings.Replace(head, "cp}", "cp, annotations: {hold: x}}", 1), "", "metadata.annotations.hold"},
		"the status has no effect": {head + "status: {whatever: 1}", "", ""},
		"v1beta1":                  {strings.Replace(head, "v1beta2", "v1beta1", 1) + "spec: {machineTemplate: {nodeDrainTimeout: 2m}}", "", "spec.machineTemplate.spec.deletion.nodeDrainTimeoutSeconds"},
		"several documents":        {"---\n# empty\n---\n" + secret + "---\n" + head + upgrade, "", "spec.version"},
		"a list as JSON": {
			`{"apiVersion":"v1","kind":"List","items":[{"apiVersion":"controlplane.cluster.x-k8s.io/v1beta2","kind":"RKE2ControlPlane",` +
				`"metadata":{"name":"cp","namespace":"shop"},"spec":{"replicas":5}}]}`, "", "spec.replicas",
		},
	} {
		g, cp := NewWithT(t), stored()
		if tc.last != "" {
			cp.Annotations = map[string]string{corev1.LastAppliedConfigAnnotation: tc.last}
		}
		got, err := apply(t, tc.text, cp)
		g.Expect(err).NotTo(HaveOccurred(), name)
		g.Expect(strings.Join(got, " ")).To(Equal(tc.want), name)
		g.Expect(cp.Spec).To(Equal(stored().Spec), name)
	}
}

func TestBadManifests(t *testing.T) {
	for _, tc := range []struct{ text, want string }{
		{"", "lacks RKE2ControlPlane shop/cp: there is no object"},
		{strings.Replace(head, "cp}", "cp, namespace: other}", 1), "the manifest has RKE2ControlPlane other/cp (controlplane.cluster.x-k8s.io/v1beta2)"},
		{secret + "---\n" + strings.Replace(head, "cp}", "prod}", 1), "the manifest has RKE2ControlPlane prod (controlplane.cluster.x-k8s.io/v1beta2), and 1 more"},
		{secret, "the manifest has Secret cp (v1)"},
		{head + "---\n" + head, "is in a.yaml and again in a.yaml"},
		{strings.Replace(head, "cp}", "cp, annotations: {hold: x, order: 100}}", 1), "metadata.annotations[order] must be a text: put it in quotes"},
		{strings.Replace(head, "cp}", "cp, labels: {canary: true}}", 1), "metadata.labels[canary] must be a text"},
		{`{"apiVersion":"v1","kind":"List","items":[{"apiVersion":"v1","kind":"Secret","metadata":{"name":"a","labels":{"a":1}}}]}`, "item 1: metadata.labels[a]"},
		{head + "---\napiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization", "for a kustomization, use -k"},
		{head + "spec: {serverConfig: {etcd: {backupConfig: {retention: 36}}}}", "backupConfig.retention: Invalid value: must be a text: put it in quotes"},
		{head + "spec: {agentConfig: {nodeAnnotations: {a: true}}}", "nodeAnnotations[a]: Invalid value: must be a text: put it in quotes"},
		{head + "spec: {preRKE2Commands: [{hunter2: b}]}", "preRKE2Commands[0]: Invalid value: must be a text, and no list or map"},
		{head + "spec: {rollout: {rebootAfter: tomorrow}}", "spec.rollout.rebootAfter: Invalid value: must be a time with a zone"},
		{head + "spec: {rollout: {after: '2026-03-09 09:00'}}", "spec.rollout.after: Invalid value: must be a time with a zone"},
		{head + "spec: {preRKE2Commands: hunter2}", "preRKE2Commands: Invalid value: must be a list"},
		{head + "spec: {rollout: {hold: 'true'}}", "hold: Invalid value: must be true or false, without quotes"},
		{"{apiVersion: a/b/c, kind: Secret, metadata: {name: a}, stringData: {token: hunter2}}", "not a Kubernetes object"},
		{strings.Replace(head, "cp}", "cp, annotations: [a]}", 1), "metadata.annotations must be a map"},
		{head + "spec: {release: v1}", `unknown field "spec.release"`},
		{head + "spec: {replicas: three}", "spec.replicas: Invalid value: must be a whole number"},
		{strings.Replace(head, "v1beta2", "v2", 1), "apiVersion controlplane.cluster.x-k8s.io/v2 is unknown"},
		{head + "---\nstringData: {token: hunter2}", "object 2: not a Kubernetes object"},
		{head + "---\nhunter2", "object 2: not a Kubernetes object"},
		{head + "spec: [", "error parsing a.yaml"},
		{strings.Repeat("#", MaxSize+1), "larger than 8 MiB"},
	} {
		_, err := apply(t, tc.text, stored())
		NewWithT(t).Expect(err).To(MatchError(And(ContainSubstring(tc.want), Not(ContainSubstring("hunter2")))))
	}
}
