package bootstrapdata

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/internal/input/text"
	"github.com/drover-project/drover/internal/render"
)

// resolver reads the Secrets and ConfigMaps that a config references. Each problem is a Wait with the name of the
// field.
type resolver struct {
	reader client.Reader
	// namespace is the default namespace of references.
	namespace      string
	crossNamespace crossnamespace.Allowed
	// known are the objects that were read, and used is the size of all values that were read or returned.
	known map[source]answer
	used  int
}

// contents reads all objects that the settings reference and the machine needs.
func (v *resolver) contents(ctx context.Context, in *render.Input, controlPlane *controlplanev1.RKE2ControlPlane) (render.Contents, error) {
	var out render.Contents
	for _, read := range []func(context.Context, *render.Input, *render.Contents) error{
		v.files, v.agent, v.registries, v.shared,
	} {
		if err := read(ctx, in, &out); err != nil {
			return out, err
		}
	}
	if in.Role == render.Worker {
		return out, nil
	}
	if err := v.server(ctx, in, &out); err != nil {
		return out, err
	}
	if ref := controlPlane.Spec.ManifestsConfigMapReference; ref.Name != "" {
		data, err := v.configMap(ctx, "manifestsConfigMapReference", ref.Namespace, ref.Name)
		if err != nil {
			return out, err
		}
		out.Manifests = map[string][]byte{}
		for name, manifest := range data {
			out.Manifests[name] = text.Plain(manifest)
		}
	}
	return out, nil
}

func (v *resolver) files(ctx context.Context, in *render.Input, out *render.Contents) error {
	out.Files = map[int][]byte{}
	for i := range in.Config.Files {
		source := in.Config.Files[i].ContentFrom
		if source == nil {
			continue
		}
		field := fmt.Sprintf("files[%d].contentFrom (%s)", i, in.Config.Files[i].Path)
		read, ref := v.secret, source.Secret
		if ref == nil {
			read = v.configMap
			ref = source.ConfigMap
		}
		if ref == nil {
			continue // the file has its content in the spec
		}
		data, err := read(ctx, field, ref.Namespace, ref.Name, ref.Key)
		if err != nil {
			return err
		}
		if out.Files[i], err = value(field, ref.Name, data, ref.Key); err != nil {
			return err
		}
	}
	return nil
}

func (v *resolver) agent(ctx context.Context, in *render.Input, out *render.Contents) error {
	agent := &in.Config.AgentConfig
	var err error
	if out.ResolvConf, err = v.one(ctx, v.configMap, "agentConfig.resolvConf", agent.ResolvConf, "resolv.conf"); err != nil {
		return err
	}
	const field = "agentConfig.imageCredentialProviderConfigMap"
	ref := agent.ImageCredentialProviderConfigMap
	if out.CredentialProviderConfig, err = v.one(ctx, v.configMap, field, ref, "credential-config.yaml"); err != nil {
		return err
	}
	binaries, err := v.one(ctx, v.configMap, field, ref, "credential-provider-binaries")
	out.CredentialProviderBinaries = text.Line(binaries)
	return err
}

func (v *resolver) shared(ctx context.Context, in *render.Input, out *render.Contents) (err error) {
	out.CloudProviderConfig, err = v.one(ctx, v.configMap, "serverConfig.cloudProviderConfigMap",
		in.Server.CloudProviderConfigMap, "cloud-config")
	return err
}

func (v *resolver) server(ctx context.Context, in *render.Input, out *render.Contents) error {
	var err error
	out.AuditPolicy, err = v.one(ctx, v.secret, "serverConfig.auditPolicySecret", in.Server.AuditPolicySecret, "audit-policy.yaml")
	if err != nil {
		return err
	}
	if encryption := in.Server.SecretsEncryption; encryption != nil && in.Role == render.FirstServer {
		key, err := v.exact(ctx, v.secret, "serverConfig.secretsEncryption.encryptionKeySecret",
			encryption.EncryptionKeySecret, "encryptionKey")
		if err != nil {
			return err
		}
		out.EncryptionKey = encryptionKey(key)
	}
	if err := v.s3(ctx, in.Server.Etcd.BackupConfig.S3, out); err != nil {
		return err
	}
	return v.datastore(ctx, in.Server.ExternalDatastoreSecret, out)
}

func (v *resolver) s3(ctx context.Context, s3 *controlplanev1.EtcdS3, out *render.Contents) error {
	if s3 == nil {
		return nil
	}
	const field = "serverConfig.etcd.backupConfig.s3"
	var err error
	if out.S3.CA, err = v.one(ctx, v.secret, field+".endpointCAsecret", s3.EndpointCASecret, "ca.pem"); err != nil {
		return err
	}
	out.S3.CA = text.Certificates(out.S3.CA)
	ref := s3.S3CredentialSecret
	if ref == nil {
		return nil
	}
	const credentials = field + ".s3CredentialSecret"
	data, err := v.secret(ctx, credentials, ref.Namespace, ref.Name, "aws_access_key_id")
	if err != nil {
		return err
	}
	access, err := value(credentials, ref.Name, data, "aws_access_key_id")
	if err != nil {
		return err
	}
	secret, err := value(credentials, ref.Name, data, "aws_secret_access_key")
	out.S3.AccessKey = text.Line(access)
	out.S3.SecretKey = text.Line(secret)
	out.S3.SessionToken = text.Line(data["aws_session_token"])
	return err
}

func (v *resolver) datastore(ctx context.Context, ref *corev1.ObjectReference, out *render.Contents) error {
	if ref == nil {
		return nil
	}
	const field = "serverConfig.externalDatastoreSecret"
	data, err := v.secret(ctx, field, ref.Namespace, ref.Name, "endpoint", "ca.pem", "cert.pem", "key.pem")
	if err != nil {
		return err
	}
	endpoint, err := value(field, ref.Name, data, "endpoint")
	if err != nil {
		return err
	}
	out.Datastore = &render.Datastore{
		Endpoint: text.Line(endpoint), CA: text.Certificates(data["ca.pem"]), Cert: data["cert.pem"], Key: data["key.pem"],
	}
	if out.Datastore.Endpoint == "" { // RKE2 would start embedded etcd.
		return WaitFor(bootstrapv1.DataSecretNotAvailableReason, "%s: the key endpoint of Secret %s is empty", field, ref.Name).LookAgain()
	}
	if (len(out.Datastore.Cert) == 0) != (len(out.Datastore.Key) == 0) {
		return WaitFor(bootstrapv1.DataSecretNotAvailableReason,
			"%s: Secret %s has only one of the keys cert.pem and key.pem: set both or none", field, ref.Name).LookAgain()
	}
	out.Datastore.Cert, out.Datastore.Key, err = clientPair(field, ref.Name, data, "cert.pem", "key.pem")
	return err
}

func (v *resolver) registries(ctx context.Context, in *render.Input, out *render.Contents) error {
	out.Registries = map[string]render.RegistrySecrets{}
	configs := in.Config.PrivateRegistriesConfig.Configs
	// The order is fixed, so that the first error is always the same.
	for _, name := range slices.Sorted(maps.Keys(configs)) {
		config := configs[name]
		field := fmt.Sprintf("privateRegistriesConfig.configs[%s]", name)
		var registry render.RegistrySecrets
		if ref := config.AuthSecret; ref.Name != "" {
			data, err := v.secret(ctx, field+".authSecret", ref.Namespace, ref.Name, "username", "password", "identity-token")
			if err != nil {
				return err
			}
			registry.Username = text.Line(data["username"])
			registry.Password = text.Line(data["password"])
			registry.IdentityToken = text.Line(data["identity-token"])
			if registry.IdentityToken == "" && (data["username"] == nil || data["password"] == nil) {
				return WaitFor(bootstrapv1.DataSecretNotAvailableReason,
					"%s.authSecret: Secret %s needs the keys username and password, or identity-token", field, ref.Name).
					LookAgain()
			}
		}
		if ref := config.TLS.TLSConfigSecret; ref.Name != "" {
			data, err := v.secret(ctx, field+".tls.tlsConfigSecret", ref.Namespace, ref.Name,
				"ca.crt", corev1.TLSCertKey, corev1.TLSPrivateKeyKey)
			if err != nil {
				return err
			}
			registry.CA = text.Certificates(data["ca.crt"])
			registry.Cert = data[corev1.TLSCertKey]
			registry.Key = data[corev1.TLSPrivateKeyKey]
			isEmpty := len(registry.CA) == 0 && len(registry.Cert) == 0
			hasHalfOfPair := (len(registry.Cert) == 0) != (len(registry.Key) == 0)
			if isEmpty || hasHalfOfPair {
				return WaitFor(bootstrapv1.DataSecretNotAvailableReason,
					"%s.tls.tlsConfigSecret: Secret %s needs the key ca.crt, or tls.crt and tls.key, or all three", field, ref.Name).
					LookAgain()
			}
			registry.Cert, registry.Key, err = clientPair(field+".tls.tlsConfigSecret", ref.Name, data, corev1.TLSCertKey, corev1.TLSPrivateKeyKey)
			if err != nil {
				return err
			}
		}
		out.Registries[name] = registry
	}
	return nil
}
