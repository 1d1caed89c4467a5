package controlplane

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/test/support/findingtest"
)

var elsewhere = &corev1.ObjectReference{Name: "a", Namespace: "other"}

func TestValidate(t *testing.T) {
	s3 := func(verify *bool) func(*controlPlane) {
		return func(cp *controlPlane) {
			cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{Endpoint: "s3.example.com", EnforceSSLVerify: verify}
		}
	}
	address := func(address string) func(*controlPlane) {
		return func(cp *controlPlane) {
			cp.Spec.RegistrationMethod, cp.Spec.RegistrationAddress = controlplanev1.RegistrationAddress, address
		}
	}
	for name, c := range map[string]struct {
		change func(*controlPlane)
		want   want
	}{
		"valid":     {change: func(*controlPlane) {}},
		"1 server":  {change: replicas(1)},
		"5 servers": {change: replicas(5)},
		"unset":     {change: func(cp *controlPlane) { cp.Spec.Replicas = nil }},
		"0 servers": {change: replicas(0), want: want{Errors: []string{"spec.replicas: Invalid value: 0: replicas must be at least 1: a control plane without servers loses all data"}}},
		"2 servers": {change: replicas(2), want: want{Warnings: []string{
			"spec.replicas: 2 servers tolerate no more failures than 1, because etcd needs more than half of its members: use 1 or 3"}}},
		"4 servers": {change: replicas(4), want: want{Warnings: []string{
			"spec.replicas: 4 servers tolerate no more failures than 3, because etcd needs more than half of its members: use 3 or 5"}}},
		"2 servers without etcd": {change: func(cp *controlPlane) { replicas(2)(cp); externalDatastore(cp) }},

		"no version":  {change: asked(""), want: want{Errors: []string{"spec.version: Required value: version is required: set the RKE2 release of the servers, for example v1.36.3+rke2r1"}}},
		"odd version": {change: asked("1.35"), want: want{Errors: []string{`spec.version: Invalid value: "1.35": not an RKE2 release: use vX.Y.Z+rke2rN, for example v1.36.3+rke2r1, or a pre-release`}}},
		"pre-release": {change: asked("v1.36.0-rc2+rke2r1")},

		"no template": {change: func(cp *controlPlane) {
			cp.Spec.MachineTemplate.Spec.InfrastructureRef = clusterv1.ContractVersionedObjectReference{}
		}, want: want{Errors: []string{"spec.machineTemplate.spec.infrastructureRef: Required value: machineTemplate.spec.infrastructureRef is required"}}},
		"half a template": {change: func(cp *controlPlane) {
			cp.Spec.MachineTemplate.Spec.InfrastructureRef = clusterv1.ContractVersionedObjectReference{Kind: "LabMachineTemplate"}
		}, want: want{Errors: []string{
			"spec.machineTemplate.spec.infrastructureRef.apiGroup: Required value: set the API group of the infrastructure machine template (in v1beta1 by apiVersion)",
			"spec.machineTemplate.spec.infrastructureRef.name: Required value: set the name of the infrastructure machine template",
		}}},
		"a template without a kind": {change: func(cp *controlPlane) {
			cp.Spec.MachineTemplate.Spec.InfrastructureRef.Kind = ""
		}, want: want{Errors: []string{"spec.machineTemplate.spec.infrastructureRef.kind: Required value"}}},
		"compressed data over SSH": {change: func(cp *controlPlane) {
			cp.Spec.MachineTemplate.Spec.InfrastructureRef.Kind, cp.Spec.GzipUserData = "RemoteMachineTemplate", ptr.To(true)
		}, want: want{Warnings: []string{"spec.gzipUserData: has no effect, because the provider of a RemoteMachine"}}},
		"negative time": {change: func(cp *controlPlane) {
			cp.Spec.MachineTemplate.Spec.Deletion.NodeDrainTimeoutSeconds = ptr.To[int32](-1)
		}, want: want{Errors: []string{"spec.machineTemplate.spec.deletion.nodeDrainTimeoutSeconds: Invalid value: -1: a timeout can't be negative: use 0 for no timeout"}}},
		"label": {change: func(cp *controlPlane) {
			cp.Spec.MachineTemplate.ObjectMeta.Labels = map[string]string{"a": "b c"}
		}, want: want{Errors: []string{`spec.machineTemplate.metadata.labels: Invalid value: "b c"`}}},

		"surge 1":               {change: surge(intstr.FromInt32(1))},
		"surge 0":               {change: surge(intstr.FromInt32(0))},
		"surge 2":               {change: surge(intstr.FromInt32(2)), want: want{Warnings: []string{"spec.rolloutStrategy.rollingUpdate.maxSurge: 2 is treated as"}}},
		"surge in percent":      {change: surge(intstr.FromString("25%")), want: want{Warnings: []string{"spec.rolloutStrategy.rollingUpdate.maxSurge: 25% is treated as"}}},
		"surge 0 with 1 server": {change: func(cp *controlPlane) { surge(intstr.FromInt32(0))(cp); replicas(1)(cp) }, want: want{Warnings: []string{"spec.rolloutStrategy.rollingUpdate.maxSurge: a rollout never replaces the only server, because"}}},
		"surge 0 with 2 servers": {change: func(cp *controlPlane) { surge(intstr.FromInt32(0))(cp); replicas(2)(cp) }, want: want{Warnings: []string{
			"spec.replicas: 2 servers tolerate", "spec.rolloutStrategy.rollingUpdate.maxSurge: while one of 2 servers is replaced"}}},
		"another way to rollout": {change: func(cp *controlPlane) { cp.Spec.RolloutStrategy = &controlplanev1.RolloutStrategy{Type: "OnDelete"} }, want: want{Warnings: []string{`spec.rolloutStrategy.type: "OnDelete" is unknown, so no server is replaced if the`}}},

		"Multus alone":    {change: func(cp *controlPlane) { cp.Spec.ServerConfig.CNIMultusEnable = true }, want: want{Errors: []string{"spec.serverConfig.cni: Required value: cniMultusEnable requires cni"}}},
		"Multus in front": {change: func(cp *controlPlane) { cp.Spec.ServerConfig.CNIMultusEnable, cp.Spec.ServerConfig.CNI = true, "canal" }},

		"address":               {change: address("10.0.0.1")},
		"address, IPv6":         {change: address("fd00::1")},
		"address, name":         {change: address("join.example.com")},
		"no address":            {change: address(""), want: want{Errors: []string{"spec.registrationAddress: Required value: registrationAddress is required if registrationMethod is address"}}},
		"address with a port":   {change: address("join:9345"), want: want{Errors: []string{`spec.registrationAddress: Invalid value: "join:9345": not a valid host: use a host name or an address without`}}},
		"address with a scheme": {change: address("https://join"), want: want{Errors: []string{`spec.registrationAddress: Invalid value: "https://join"`}}},

		"name from a variable": {change: nodeName("{{ ds.meta_data.local_hostname }}")},
		"one name for three":   {change: nodeName("node-1"), want: want{Warnings: []string{`spec.agentConfig.nodeName: "node-1": only the first server receives this name`}}},
		"one name for one":     {change: func(cp *controlPlane) { nodeName("node-1")(cp); replicas(1)(cp) }, want: want{Warnings: []string{`spec.agentConfig.nodeName: "node-1": only the first server receives this name`}}},

		"S3, says nothing": {change: s3(nil), want: want{Warnings: []string{"spec.serverConfig.etcd.backupConfig.s3.enforceSslVerify: is not set, so RKE2 verifies the certificate of s3.example.com, in contrast to other providers: set true, with"}}},
		"S3, verified":     {change: s3(ptr.To(true))},
		"S3, unverified":   {change: s3(ptr.To(false))},
		"S3, plain HTTP": {change: func(cp *controlPlane) {
			cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{Endpoint: "s3.example.com", Insecure: true, Proxy: "none"}
		}, want: want{Warnings: []string{"spec.serverConfig.etcd.backupConfig.s3.insecure: snapshots are sent without encryption"}}},
		"S3, no URL of a proxy": {change: func(cp *controlPlane) {
			s3(ptr.To(true))(cp)
			cp.Spec.ServerConfig.Etcd.BackupConfig.S3.Proxy = "u:password@proxy"
		}, want: want{Errors: []string{`spec.serverConfig.etcd.backupConfig.s3.proxy: Invalid value: "(not shown)"`}}},
		"S3, a key in a drop-in": {change: func(cp *controlPlane) {
			s3(ptr.To(true))(cp)
			cp.Spec.PreRKE2Commands = []string{"echo 'etcd-s3-insecure: true' >/etc/rancher/rke2/config.yaml.d/a.yaml"}
		}, want: want{Warnings: []string{"spec.preRKE2Commands: sets etcd-s3-insecure only for RKE2, not for the manager"}}},
		"other namespaces": {change: func(cp *controlPlane) {
			s := &cp.Spec.ServerConfig
			s.AuditPolicySecret, s.CloudProviderConfigMap, s.ExternalDatastoreSecret = elsewhere, elsewhere, elsewhere
			s.CloudProviderName = "external"
			s.SecretsEncryption = &controlplanev1.SecretsEncryption{EncryptionKeySecret: elsewhere}
			s.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{EndpointCASecret: elsewhere, S3CredentialSecret: elsewhere}
			cp.Spec.ManifestsConfigMapReference = *elsewhere
			cp.Spec.AgentConfig.ResolvConf = elsewhere
		}, want: want{Errors: []string{
			`spec.serverConfig.auditPolicySecret.namespace: Invalid value: "other": references to`,
			`spec.serverConfig.cloudProviderConfigMap.namespace: Invalid value: "other": references to a`,
			`spec.serverConfig.externalDatastoreSecret.namespace: Invalid value: "other": references to`,
			`spec.serverConfig.secretsEncryption.encryptionKeySecret.namespace: Invalid value: "other": references to`,
			`spec.serverConfig.etcd.backupConfig.s3.endpointCAsecret.namespace: Invalid value: "other": references to`,
			`spec.serverConfig.etcd.backupConfig.s3.s3CredentialSecret.namespace: Invalid value: "other": references to`,
			`spec.manifestsConfigMapReference.namespace: Invalid value: "other": references to a`,
			`spec.agentConfig.resolvConf.namespace: Invalid value: "other": references to a`,
		}}},
	} {
		t.Run(name, func(t *testing.T) {
			cp := valid(c.change)
			findingtest.Check(t, Validate(nil, cp, nil), c.want)
			// What is refused to a new object is not refused to a stored one.
			for _, w := range c.want.Errors {
				c.want.Warnings = append(c.want.Warnings, "accepted because the stored object has the same error: "+w)
			}
			c.want.Errors = nil
			findingtest.Check(t, Validate(cp, valid(c.change), nil), c.want)
		})
	}
}

func TestOtherNamespacesAllowed(t *testing.T) {
	cp := valid(func(cp *controlPlane) { cp.Spec.ServerConfig.AuditPolicySecret = elsewhere })
	findingtest.Check(t, Validate(nil, cp, crossnamespace.All()), want{})
}

func TestRegistrationMethodMayChange(t *testing.T) {
	method := func(m controlplanev1.RegistrationMethod) func(*controlPlane) {
		return func(cp *controlPlane) { cp.Spec.RegistrationMethod = m }
	}
	stored := valid(running("v1.35.3+rke2r1"), method(controlplanev1.RegistrationInternalFirst))
	findingtest.Check(t, Validate(stored, valid(method(controlplanev1.RegistrationControlPlaneEndpoint)), nil), want{})
}
