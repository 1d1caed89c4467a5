package controlplane

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/apimachinery/pkg/util/validation/field"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/webhook/admission/bootstrap"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
	"github.com/drover-project/drover/internal/webhook/admission/reference"
)

// settings are the common fields of control planes and templates.
type settings struct {
	config              *bootstrapv1.RKE2ConfigSpec
	machineTemplate     *controlplanev1.RKE2ControlPlaneMachineTemplate
	server              *controlplanev1.RKE2ServerConfig
	manifests           corev1.ObjectReference
	registrationMethod  controlplanev1.RegistrationMethod
	registrationAddress string
	rolloutStrategy     *controlplanev1.RolloutStrategy
	rollout             *controlplanev1.RolloutSpec
	remediationStrategy *controlplanev1.RemediationStrategy
	remediation         *controlplanev1.RemediationSpec
	// hasSeveralServers is false for a template, whose topology chooses the number.
	hasSeveralServers bool
}

func settingsOf(s *controlplanev1.RKE2ControlPlaneSpec) settings {
	return settings{
		config: &s.RKE2ConfigSpec, machineTemplate: &s.MachineTemplate, server: &s.ServerConfig,
		manifests: s.ManifestsConfigMapReference, registrationMethod: s.RegistrationMethod,
		registrationAddress: s.RegistrationAddress, rolloutStrategy: s.RolloutStrategy, rollout: &s.Rollout,
		remediationStrategy: s.RemediationStrategy, remediation: &s.Remediation, hasSeveralServers: s.ReplicasOrDefault() > 1,
	}
}

func templateSettings(s *controlplanev1.RKE2ControlPlaneTemplateResourceSpec) settings {
	return settings{
		config: &s.RKE2ConfigSpec, machineTemplate: &s.MachineTemplate, server: &s.ServerConfig,
		manifests: s.ManifestsConfigMapReference, registrationMethod: s.RegistrationMethod,
		registrationAddress: s.RegistrationAddress, rolloutStrategy: s.RolloutStrategy, rollout: &s.Rollout,
		remediationStrategy: s.RemediationStrategy, remediation: &s.Remediation,
	}
}

// check validates the settings. path is their path in the object. v is zero if
// the version is unknown.
func (s *settings) check(path *field.Path, v version.Version, policy reference.Policy) finding.List {
	kind := strings.TrimSuffix(s.machineTemplate.Spec.InfrastructureRef.Kind, clusterv1.TemplateSuffix)
	l := bootstrap.Settings(path, render.Input{
		Role: render.FirstServer, Version: v, Config: *s.config, Server: *s.server, Infrastructure: kind,
	}, policy)
	if name := s.config.AgentConfig.NodeName; bootstrap.IsConstant(name) {
		l.Warn(path.Child("agentConfig", "nodeName"), "%q: only the first server receives this name, because node names must be unique; "+
			"all other servers use their host names", name)
	}
	bootstrap.SharedHostname(&l, path, s.config)
	machineTemplate := path.Child("machineTemplate")
	l.Errors = append(l.Errors, s.machineTemplate.ObjectMeta.Validate(machineTemplate.Child("metadata"))...)
	infrastructure(&l, machineTemplate.Child("spec", "infrastructureRef"), &s.machineTemplate.Spec.InfrastructureRef)
	machineTaints(&l, machineTemplate.Child("spec", "taints"), s.machineTemplate.Spec.Taints)
	timeouts(&l, machineTemplate.Child("spec", "deletion"), &s.machineTemplate.Spec.Deletion)
	policy.Value(&l, path.Child("manifestsConfigMapReference"), reference.ConfigMap, s.manifests)
	s.registration(&l, path)
	s.rolling(&l, path)
	s.remediating(&l, path)
	server(&l, path.Child("serverConfig"), s.server, policy)
	return l
}

// infrastructure validates a reference that is not empty. In v1beta1, parts of
// the reference can be missing.
func infrastructure(l *finding.List, path *field.Path, ref *clusterv1.ContractVersionedObjectReference) {
	if !ref.IsDefined() {
		return
	}
	for _, part := range []struct{ name, value, text string }{
		{"apiGroup", ref.APIGroup, "set the API group of the infrastructure machine template (in v1beta1 by apiVersion)"},
		{"kind", ref.Kind, "set the kind of the infrastructure machine template"},
		{"name", ref.Name, "set the name of the infrastructure machine template"},
	} {
		if part.value == "" {
			l.Refuse(field.Required(path.Child(part.name), part.text))
		}
	}
}

// machineTaints refuses the keys with which Cluster API refuses the Machine of a server (ValidateMachineTaints).
func machineTaints(l *finding.List, path *field.Path, taints []clusterv1.MachineTaint) {
	for i, taint := range taints {
		at := path.Index(i).Child("key")
		if faults := validation.IsQualifiedName(taint.Key); len(faults) > 0 {
			l.Refuse(field.Invalid(at, taint.Key, faults[0]))
		} else if isReservedTaint(taint.Key) {
			l.Refuse(field.Invalid(at, taint.Key, "Cluster API refuses a Machine with this reserved taint: use another key"))
		}
	}
}

func timeouts(l *finding.List, path *field.Path, deletion *controlplanev1.RKE2ControlPlaneMachineTemplateDeletionSpec) {
	for _, timeout := range []struct {
		name    string
		seconds *int32
	}{
		{"nodeDrainTimeoutSeconds", deletion.NodeDrainTimeoutSeconds},
		{"nodeVolumeDetachTimeoutSeconds", deletion.NodeVolumeDetachTimeoutSeconds},
		{"nodeDeletionTimeoutSeconds", deletion.NodeDeletionTimeoutSeconds},
	} {
		if timeout.seconds != nil && *timeout.seconds < 0 {
			l.Refuse(field.Invalid(path.Child(timeout.name), *timeout.seconds, "a timeout can't be negative: use 0 for no timeout"))
		}
	}
}

func (s *settings) registration(l *finding.List, path *field.Path) {
	if s.registrationMethod != controlplanev1.RegistrationAddress {
		return
	}
	at := path.Child("registrationAddress")
	switch host := s.registrationAddress; {
	case host == "":
		l.Refuse(field.Required(at, registrationAddressRequired))
	case !bootstrap.IsHost(host):
		l.Refuse(field.Invalid(at, host, "not a valid host: use a host name or an address without a scheme and a port; nodes join through port 9345"))
	}
}

func server(l *finding.List, path *field.Path, s *controlplanev1.RKE2ServerConfig, policy reference.Policy) {
	if s.CNIMultusEnable && s.CNI == "" {
		l.Refuse(field.Required(path.Child("cni"), multusWithoutCNI))
	}
	policy.Object(l, path.Child("auditPolicySecret"), reference.Secret, s.AuditPolicySecret)
	policy.Object(l, path.Child("cloudProviderConfigMap"), reference.ConfigMap, s.CloudProviderConfigMap)
	policy.Object(l, path.Child("externalDatastoreSecret"), reference.Secret, s.ExternalDatastoreSecret)
	if s.SecretsEncryption != nil {
		policy.Object(l, path.Child("secretsEncryption", "encryptionKeySecret"), reference.Secret, s.SecretsEncryption.EncryptionKeySecret)
	}
	s3 := s.Etcd.BackupConfig.S3
	if s3 == nil {
		return
	}
	at := path.Child("etcd", "backupConfig", "s3")
	policy.Object(l, at.Child("endpointCAsecret"), reference.Secret, s3.EndpointCASecret)
	policy.Object(l, at.Child("s3CredentialSecret"), reference.Secret, s3.S3CredentialSecret)
	if s3.Proxy != "none" {
		bootstrap.ProxyURL(l, at.Child("proxy"), s3.Proxy)
	}
	if s3.Insecure {
		l.Warn(at.Child("insecure"), "snapshots are sent without encryption, and contain all data of the cluster: use plain HTTP only in a network that you trust")
	} else if s3.Endpoint != "" && s3.EnforceSSLVerify == nil {
		l.Warn(at.Child("enforceSslVerify"), "is not set, so RKE2 verifies the certificate of %s, in contrast to other providers: "+
			"set true, with endpointCAsecret for a private CA, or false to disable the verification", s3.Endpoint)
	}
}

// isReservedTaint reports whether a key belongs to Cluster API or Kubernetes. Users may set out-of-service.
func isReservedTaint(key string) bool {
	switch key {
	case clusterv1.NodeUninitializedTaint.Key, clusterv1.NodeOutdatedRevisionTaint.Key, "node-role.kubernetes.io/master":
		return true
	case corev1.TaintNodeOutOfService:
		return false
	default:
		return strings.HasPrefix(key, "node.kubernetes.io/") || strings.HasPrefix(key, "node.cloudprovider.kubernetes.io/")
	}
}
