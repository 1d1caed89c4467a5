package controlplane

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
	"github.com/drover-project/drover/test/support/findingtest"
)

func TestValidateTemplate(t *testing.T) {
	type (
		template = controlplanev1.RKE2ControlPlaneTemplate
		settings = controlplanev1.RKE2ControlPlaneTemplateResourceSpec
	)
	with := func(change func(*settings)) *template {
		t := &template{ObjectMeta: metav1.ObjectMeta{Namespace: "own"}}
		change(&t.Spec.Template.Spec)
		return t
	}
	plain := with(func(*settings) {})
	unsafe := with(func(s *settings) { s.ServerConfig.Etcd.BackupConfig.Retention = "five" })
	const (
		softened = finding.InTemplate + ": "
		refusal  = softened + `spec.template.spec.serverConfig.etcd.backupConfig.retention: Invalid value: the key etcd-snapshot-retention of config.yaml requires a whole number`
		reach    = "spec.template.spec: the change immediately applies to all Clusters whose ClusterClass uses this template: to change one Cluster at a"
	)
	for name, c := range map[string]struct {
		stored, object *template
		want           want
	}{
		"without anything": {object: plain},
		"unsafe":           {object: unsafe, want: want{Warnings: []string{refusal}}},
		"changed":          {stored: plain, object: with(func(s *settings) { s.ServerConfig.CNI = "cilium" }), want: want{Warnings: []string{reach}}},
		"became unsafe":    {stored: plain, object: unsafe, want: want{Warnings: []string{refusal, reach}}},
		"server settings":  {object: with(func(s *settings) { s.ServerConfig.AuditPolicySecret = elsewhere }), want: want{Warnings: []string{softened + `spec.template.spec.serverConfig.auditPolicySecret.namespace: Invalid value: "other"`}}},
		"agent settings":   {object: with(func(s *settings) { s.AgentConfig.ResolvConf = elsewhere }), want: want{Warnings: []string{softened + `spec.template.spec.agentConfig.resolvConf.namespace: Invalid value: "other"`}}},
		"address":          {object: with(func(s *settings) { s.RegistrationMethod = controlplanev1.RegistrationAddress }), want: want{Warnings: []string{softened + `spec.template.spec.registrationAddress: Required value`}}},
		"one name":         {object: with(func(s *settings) { s.AgentConfig.NodeName = "node-1" }), want: want{Warnings: []string{`spec.template.spec.agentConfig.nodeName: "node-1": only the first server receives this name`}}},
		"to be patched": {object: with(func(s *settings) {
			s.AgentConfig.Format, s.AgentConfig.AdditionalUserData.Config = "ignition", "TO_BE_REPLACED"
			s.ServerConfig.AuditPolicySecret = &corev1.ObjectReference{Name: "${AUDIT_POLICY}"}
		})},
		"labels": {object: func() *template {
			t := plain.DeepCopy()
			t.Spec.Template.ObjectMeta.Labels = map[string]string{"a": "b c"}
			return t
		}(), want: want{Errors: []string{`spec.template.metadata.labels: Invalid value: "b c"`}}},
	} {
		t.Run(name, func(t *testing.T) {
			findingtest.Check(t, ValidateTemplate(c.stored, c.object, nil), c.want)
		})
	}
}
