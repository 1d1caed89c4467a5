package render

import (
	"bytes"
	"maps"
	"path"
	"slices"
	"strings"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// registriesFile is the content of /etc/rancher/rke2/registries.yaml. RKE2's parser defines the keys
// (github.com/rancher/wharfie/pkg/registries). The order and the empty keys are those of CAPRKE2.
type registriesFile struct {
	Configs map[string]registryConfig `json:"configs"`
	Mirrors map[string]registryMirror `json:"mirrors"`
}

type registryMirror struct {
	Endpoints []string          `json:"endpoint"`
	Rewrites  map[string]string `json:"rewrite,omitempty"`
}

type registryConfig struct {
	Auth *registryAuth `json:"auth,omitempty"`
	TLS  *registryTLS  `json:"tls,omitempty"`
}

type registryAuth struct {
	IdentityToken string `json:"identity_token,omitempty"`
	Password      string `json:"password,omitempty"`
	Username      string `json:"username,omitempty"`
}

type registryTLS struct {
	CAFile             string `json:"ca_file,omitempty"`
	CertFile           string `json:"cert_file,omitempty"`
	InsecureSkipVerify bool   `json:"insecure_skip_verify,omitempty"`
	KeyFile            string `json:"key_file,omitempty"`
}

// registryFiles returns registries.yaml and the TLS files that it references, none if no registry is configured.
func registryFiles(in *Input) ([]file, error) {
	registry := &in.Config.PrivateRegistriesConfig
	if len(registry.Mirrors) == 0 && len(registry.Configs) == 0 {
		return nil, nil
	}
	document := registriesFile{Mirrors: map[string]registryMirror{}}
	if len(registry.Configs) > 0 {
		document.Configs = map[string]registryConfig{}
	}
	for name, mirror := range registry.Mirrors {
		document.Mirrors[name] = registryMirror{Endpoints: mirror.Endpoint, Rewrites: mirror.Rewrite}
	}
	var files []file
	// Each registry has a directory. If no files differ, RKE2 reads them where commands for CAPRKE2 expect them.
	separate := tlsFilesDiffer(in)
	for _, name := range sortedKeys(registry.Configs) {
		config, secrets := registry.Configs[name], in.Contents.Registries[name]
		tls, tlsFiles := registryTLSFiles(path.Join(registriesTLSDir, folderName(name)), &config, &secrets)
		if !separate {
			files = append(files, tlsFiles...)
			tls, tlsFiles = registryTLSFiles(registriesTLSDir, &config, &secrets)
		}
		document.Configs[name] = registryConfig{Auth: registryAuthOf(&secrets), TLS: tls}
		for _, f := range tlsFiles {
			if !slices.ContainsFunc(files, func(other file) bool { return other.path == f.path }) {
				files = append(files, f)
			}
		}
	}
	yamlFile, err := marshalFile(registriesPath, document)
	if err != nil {
		return nil, err
	}
	return append(files, yamlFile), nil
}

func registryAuthOf(secrets *RegistrySecrets) *registryAuth {
	auth := registryAuth{Username: secrets.Username, Password: secrets.Password, IdentityToken: secrets.IdentityToken}
	if auth == (registryAuth{}) {
		return nil
	}
	return &auth
}

// tlsFilesDiffer reports whether two registries need different content in the same TLS file.
func tlsFilesDiffer(in *Input) bool {
	var first [3][]byte
	for name := range in.Config.PrivateRegistriesConfig.Configs {
		secrets := in.Contents.Registries[name]
		for i, content := range [][]byte{textFile(secrets.CA), textFile(secrets.Cert), textFile(secrets.Key)} {
			if len(first[i]) == 0 {
				first[i] = content
			} else if len(content) > 0 && !bytes.Equal(first[i], content) {
				return true
			}
		}
	}
	return false
}

// registryTLSFiles returns the TLS files of a registry in a directory.
func registryTLSFiles(dir string, config *bootstrapv1.RegistryConfig, secrets *RegistrySecrets) (*registryTLS, []file) {
	tls := registryTLS{InsecureSkipVerify: config.TLS.InsecureSkipVerify}
	var files []file
	addFile := func(base, mode string, content []byte) string {
		content = textFile(content)
		if len(content) == 0 {
			return ""
		}
		target := path.Join(dir, base)
		files = append(files, file{path: target, mode: mode, content: content})
		return target
	}
	tls.CAFile = addFile("ca.crt", modePublic, secrets.CA)
	tls.CertFile = addFile("tls.crt", modePublic, secrets.Cert)
	tls.KeyFile = addFile("tls.key", modeSecret, secrets.Key)
	if tls == (registryTLS{}) {
		return nil, nil
	}
	return &tls, files
}

// folderName converts the name of a registry, a host with an optional port or path, into the name of a directory.
// Escaping ensures that the names are unique.
func folderName(registry string) string {
	return strings.NewReplacer("%", "%25", "/", "%2F").Replace(registry)
}

func sortedKeys[V any](m map[string]V) []string {
	return slices.Sorted(maps.Keys(m))
}
