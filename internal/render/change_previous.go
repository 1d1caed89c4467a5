package render

import (
	"reflect"
	"slices"

	"k8s.io/utils/ptr"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/render/hostchange"
)

// unknownContent is the content of a previous reference. The object may be deleted, or may have changed since the host
// received its content.
const unknownContent = hostchange.Unknown

// assumeContents sets the contents of a previous configuration: the contents of to where the reference is the same, and
// unknownContent elsewhere.
func (in *Input) assumeContents(to *Input) {
	c, unknown := to.Contents, []byte(unknownContent)
	was, want := &in.Config.AgentConfig, &to.Config.AgentConfig
	if !reflect.DeepEqual(was.ResolvConf, want.ResolvConf) {
		c.ResolvConf = unknown
	}
	if !reflect.DeepEqual(was.ImageCredentialProviderConfigMap, want.ImageCredentialProviderConfigMap) {
		c.CredentialProviderConfig = unknown
		c.CredentialProviderBinaries = unknownContent
	}
	if !reflect.DeepEqual(in.Server.AuditPolicySecret, to.Server.AuditPolicySecret) {
		c.AuditPolicy = unknown
	}
	if !reflect.DeepEqual(in.Server.CloudProviderConfigMap, to.Server.CloudProviderConfigMap) {
		c.CloudProviderConfig = unknown
	}
	wasS3 := ptr.Deref(in.Server.Etcd.BackupConfig.S3, controlplanev1.EtcdS3{})
	wantS3 := ptr.Deref(to.Server.Etcd.BackupConfig.S3, controlplanev1.EtcdS3{})
	if !reflect.DeepEqual(wasS3.S3CredentialSecret, wantS3.S3CredentialSecret) {
		c.S3.AccessKey = unknownContent
		c.S3.SecretKey = unknownContent
		c.S3.SessionToken = unknownContent
	}
	if !reflect.DeepEqual(wasS3.EndpointCASecret, wantS3.EndpointCASecret) {
		c.S3.CA = unknown
	}
	c.Files = in.assumeFiles(to)
	c.Registries = in.assumeRegistries(to)
	in.Contents = c
}

// isReferenced reports whether the content of a file comes from a Secret or ConfigMap.
func isReferenced(f *bootstrapv1.File) bool {
	return f.ContentFrom != nil && *f.ContentFrom != bootstrapv1.FileSource{}
}

func (in *Input) assumeFiles(to *Input) map[int][]byte {
	contents := map[int][]byte{}
	for i := range in.Config.Files {
		f := &in.Config.Files[i]
		if !isReferenced(f) {
			continue
		}
		same := slices.IndexFunc(to.Config.Files, func(other bootstrapv1.File) bool {
			return other.Encoding == f.Encoding && reflect.DeepEqual(other.ContentFrom, f.ContentFrom)
		})
		if same >= 0 {
			contents[i] = to.Contents.Files[same]
		} else {
			contents[i] = []byte(unknownContent)
			f.Encoding = ""
		}
	}
	return contents
}

func (in *Input) assumeRegistries(to *Input) map[string]RegistrySecrets {
	contents, unknown := map[string]RegistrySecrets{}, []byte(unknownContent)
	for name, was := range in.Config.PrivateRegistriesConfig.Configs {
		want, secrets := to.Config.PrivateRegistriesConfig.Configs[name], to.Contents.Registries[name]
		if was.AuthSecret != want.AuthSecret {
			secrets.Password = unknownContent
		}
		if was.TLS.TLSConfigSecret != want.TLS.TLSConfigSecret {
			secrets.CA = unknown
			secrets.Cert = unknown
			secrets.Key = unknown
			if was.TLS.TLSConfigSecret.Name == "" {
				secrets.CA = nil
				secrets.Cert = nil
				secrets.Key = nil
			}
		}
		contents[name] = secrets
	}
	return contents
}
