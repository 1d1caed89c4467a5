package takeover_test

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/builder"
	"github.com/drover-project/drover/test/support/caprke2"
)

// release describes the differences between a release of CAPRKE2 and the description in package caprke2.
type release struct {
	name string
	// spec changes the spec of the control plane.
	spec func(*controlplanev1.RKE2ControlPlaneSpec)
	// annotations and finalizers are those of the control plane.
	annotations map[string]string
	finalizers  []string
	// server changes the objects of a server.
	server func(caprke2.Server)
	// casOfConfig is true if the first RKE2Config controls the Secrets of the CAs, and not
	// the control plane.
	casOfConfig bool
	// metadataApplied is true if the labels and annotations of RKE2Configs and infrastructure machines have a field
	// manager of their own.
	metadataApplied bool
}

// releases returns the supported releases. The clusters of each release use different settings.
func releases() []release {
	return []release{
		{
			name: "0.22", casOfConfig: true,
			finalizers: []string{controlplanev1.RKE2ControlPlaneLegacyFinalizer, controlplanev1.RKE2ControlPlaneFinalizer},
			spec: func(s *controlplanev1.RKE2ControlPlaneSpec) {
				s.AgentConfig.Format = bootstrapv1.CloudConfig
				s.AgentConfig.NodeName = "{{ ds.meta_data.local_hostname }}"
			},
			server: func(s caprke2.Server) {
				// The record contains empty objects, another order, and a field that no release knows any more.
				s.Machine.Annotations[controlplanev1.ServerConfigurationAnnotation] = `{"tlsSan":["api.example.org"],"disableComponents":{},` +
					`"etcd":{"backupConfig":{"s3":{"endpoint":"s3.example.org"}},"exposeMetrics":true},` +
					`"formerly":{"known":true},"kubeAPIServer":null,"cni":"calico","pauseImage":"registry.example.org/pause:3.9"}`
				s.Config.Spec.PreRKE2Commands = []string{}
				s.Config.Spec.AgentConfig.AdditionalUserData.Data = map[string]string{"users": "\n  - name: admin\n    sudo: ALL\n"}
			},
		},
		{
			name:       "0.23",
			finalizers: []string{controlplanev1.RKE2ControlPlaneFinalizer},
			spec: func(s *controlplanev1.RKE2ControlPlaneSpec) {
				s.RegistrationMethod = controlplanev1.RegistrationInternalFirst
			},
			server: func(s caprke2.Server) {
				delete(s.Machine.Annotations, controlplanev1.ServerConfigurationAnnotation)
				s.Config.Spec.AgentConfig.Format = bootstrapv1.CloudConfig
			},
		},
		{
			name:       "0.24",
			finalizers: []string{controlplanev1.RKE2ControlPlaneFinalizer},
			annotations: map[string]string{
				controlplanev1.LoadBalancerExclusionAnnotation: "true",
				controlplanev1.RemediationInProgressAnnotation: `{"machine":"demo-cp-gone","timestamp":"2026-05-01T00:00:00Z","retryCount":0}`,
			},
			spec: func(s *controlplanev1.RKE2ControlPlaneSpec) {
				s.RegistrationMethod, s.RegistrationAddress = controlplanev1.RegistrationAddress, "register.example.org"
				s.GzipUserData = ptr.To(false)
			},
			server: func(s caprke2.Server) { s.Config.Spec.GzipUserData = nil },
		},
		{
			name: "0.25", metadataApplied: true,
			finalizers: []string{controlplanev1.RKE2ControlPlaneFinalizer},
			spec: func(s *controlplanev1.RKE2ControlPlaneSpec) {
				s.RegistrationMethod = controlplanev1.RegistrationControlPlaneEndpoint
				s.MachineTemplate.ObjectMeta.Labels = map[string]string{"team": "blue"}
				s.MachineTemplate.ObjectMeta.Annotations = map[string]string{"note": "mine"}
			},
			// Rancher Turtles changes RKE2Configs to import the cluster into Rancher.
			server: func(s caprke2.Server) {
				s.Config.Annotations[bootstrapv1.TurtlesSystemAgentAnnotation] = ""
				s.Config.Spec.Files = append(s.Config.Spec.Files, bootstrapv1.File{Path: "/etc/rancher/agent/connect-info-config.json", Content: "{}"})
				s.Config.Spec.PreRKE2Commands = append(s.Config.Spec.PreRKE2Commands, "sh /opt/system-agent-install.sh")
			},
		},
		{
			name: "0.26", metadataApplied: true,
			finalizers: []string{controlplanev1.RKE2ControlPlaneFinalizer},
			spec: func(s *controlplanev1.RKE2ControlPlaneSpec) {
				s.AgentConfig.ResolvConfPath = "/run/systemd/resolve/resolv.conf"
				s.ServerConfig.DisableComponents.PluginComponents = []controlplanev1.DisabledPluginComponent{"rke2-gateway-api-crd"}
			},
		},
	}
}

// commonSpec returns the settings that all clusters use. Some of the settings have no effect with CAPRKE2.
func commonSpec() controlplanev1.RKE2ControlPlaneSpec {
	spec := controlplanev1.RKE2ControlPlaneSpec{
		Version:  "v1.34.1+rke2r1",
		Replicas: ptr.To[int32](3),
		RKE2ConfigSpec: bootstrapv1.RKE2ConfigSpec{
			Files: []bootstrapv1.File{{Path: "/etc/motd", Content: "hello"}},
		},
		ServerConfig: controlplanev1.RKE2ServerConfig{
			TLSSan: []string{"api.example.org"}, CNI: "calico", PauseImage: "registry.example.org/pause:3.9",
			Etcd: controlplanev1.EtcdConfig{
				ExposeMetrics: true,
				BackupConfig:  controlplanev1.EtcdBackupConfig{S3: &controlplanev1.EtcdS3{Endpoint: "s3.example.org"}},
			},
		},
		RolloutStrategy: &controlplanev1.RolloutStrategy{Type: controlplanev1.RollingUpdateStrategyType},
	}
	spec.AgentConfig.AdditionalUserData.Data = map[string]string{"users": "- name: admin\n  sudo: ALL\n"}
	spec.AgentConfig.NodeAnnotations = map[string]string{"rack": "7"}
	spec.PrivateRegistriesConfig.Configs = map[string]bootstrapv1.RegistryConfig{
		"registry.example.org": {AuthSecret: corev1.ObjectReference{Name: "registry"}},
	}
	spec.MachineTemplate.Spec.InfrastructureRef = builder.Ref("TestMachineTemplate", "small")
	spec.MachineTemplate.Spec.Deletion = controlplanev1.RKE2ControlPlaneMachineTemplateDeletionSpec{
		NodeDrainTimeoutSeconds: ptr.To[int32](120), NodeVolumeDetachTimeoutSeconds: ptr.To[int32](300), NodeDeletionTimeoutSeconds: ptr.To[int32](10),
	}
	return spec
}
