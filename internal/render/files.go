package render

import (
	"encoding/base64"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// Permissions of the files that Drover writes. All files belong to root.
const (
	modePublic = "0644"
	modeGroup  = "0640"
	modeSecret = "0600"
	modeScript = "0700"

	ownerRoot = "root:root"
)

// previousCISScript is the script that CAPRKE2 runs for a profile. Users replace the script with files.
const previousCISScript = "/opt/rke2-cis-script.sh"

// file is a file on the machine. Drover's own files have no owner and no encoding: they belong to root and contain
// plain text.
type file struct {
	path     string
	owner    string
	mode     string
	encoding bootstrapv1.Encoding
	content  []byte
	// field is the path of the setting for a user's file.
	field string
	// referenced is true for a user's file whose content is in another object.
	referenced bool
	// fixed files can't be replaced by users, because the machine can't join the cluster without them.
	fixed bool
}

// machineFiles returns all files of the machine in the order in which they are written. Drover's files come first, and
// the script that reports failures is the first of them. A user's file replaces a file of Drover with the same path,
// unless Drover's file is fixed.
func machineFiles(in *Input) ([]file, error) {
	own, err := ownFiles(in)
	if err != nil {
		return nil, err
	}
	users := userFiles(in)
	for i := range users {
		users[i].check(in)
	}
	files := slices.DeleteFunc(own, func(f file) bool {
		return !f.fixed && slices.ContainsFunc(users, func(other file) bool { return other.path == f.path })
	})
	for i := range users {
		if slices.ContainsFunc(files, func(f file) bool { return f.path == users[i].path }) {
			in.warn(users[i].field, "%s has no effect, because Drover generates this file: write settings for RKE2 to a file in %s.d", users[i].path, configPath)
			continue
		}
		files = append(files, users[i])
	}
	files[0].content = []byte(script(in, files[1:]...))
	return files, nil
}

// ownFiles returns the files that Drover generates. The script is still empty, because the script lists all files.
func ownFiles(in *Input) ([]file, error) {
	settings := nodeSettings(in)
	checkSettings(in, settings)
	settings.addExtra(in)
	config, err := marshalFile(configPath, settings)
	if err != nil {
		return nil, err
	}
	config.fixed = true
	files := []file{{path: ScriptPath, mode: modeScript, fixed: true}}
	if in.Infrastructure == remoteMachine {
		files = append(files, cleanupScript()) // before the keys, which the script deletes
	}
	files = append(files, config)
	if in.CAs != nil {
		files = append(files, caFiles(in)...)
	}
	encryption, err := encryptionFiles(in)
	if err != nil {
		return nil, err
	}
	registries, err := registryFiles(in)
	if err != nil {
		return nil, err
	}
	restore, err := restoreFiles(in)
	if err != nil {
		return nil, err
	}
	files = slices.Concat(files, restore, encryption, referencedFiles(in), registries)
	for _, name := range sortedKeys(in.Contents.Manifests) {
		files = append(files, file{
			path: in.dataPath("server", "manifests", name), mode: modeSecret, content: textFile(in.Contents.Manifests[name]),
		})
	}
	return files, nil
}

// referencedFiles returns the files that config.yaml references and whose content comes from a Secret or ConfigMap.
func referencedFiles(in *Input) []file {
	var files []file
	add := func(target, mode string, content []byte) {
		files = append(files, file{path: target, mode: mode, content: textFile(content)})
	}
	agent, contents := &in.Config.AgentConfig, &in.Contents
	if agent.ResolvConf != nil {
		add(resolvConfPath, modePublic, contents.ResolvConf)
	}
	if agent.ImageCredentialProviderConfigMap != nil {
		add(credentialConfigPath, modeSecret, contents.CredentialProviderConfig)
	}
	if in.Server.CloudProviderConfigMap != nil {
		add(cloudProviderConfigPath, modeSecret, contents.CloudProviderConfig)
	}
	if agent.Kubelet != nil && len(agent.Kubelet.ExtraEnv) > 0 {
		add(in.dropInPath(kubeletDropIn), modeSecret, environmentDropIn(agent.Kubelet.ExtraEnv))
	}
	if proxy := proxyEnvironment(in); proxy != nil {
		add(in.dropInPath(proxyDropIn), modeSecret, environmentDropIn(proxy))
	}
	if in.Role == Worker {
		return files
	}
	if in.Server.AuditPolicySecret != nil {
		add(auditPolicyPath, modePublic, contents.AuditPolicy)
	}
	s3 := in.Server.Etcd.BackupConfig.S3
	hasS3CA := s3 != nil && s3.EndpointCASecret != nil
	if hasS3CA && (in.Restore != "" || !in.s3FromSecret()) {
		add(s3CAPath, modeGroup, contents.S3.CA)
	}
	if store := contents.Datastore; in.Server.ExternalDatastoreSecret != nil && store != nil {
		if len(store.CA) > 0 {
			add(datastoreCAPath, modeGroup, store.CA)
		}
		if len(store.Cert) > 0 {
			add(datastoreCertPath, modeGroup, store.Cert)
			add(datastoreKeyPath, modeSecret, store.Key)
		}
	}
	return files
}

// environmentDropIn returns a systemd drop-in with environment variables of the RKE2 service and its child process, the
// kubelet. systemd.exec(5) defines the quoting.
func environmentDropIn(env map[string]string) []byte {
	quote := strings.NewReplacer(`\`, `\\`, `"`, `\"`, "%", "%%", "\n", `\n`)
	var b strings.Builder
	b.WriteString("[Service]\n")
	for _, pair := range joinPairs(env, "=") {
		fmt.Fprintf(&b, "Environment=\"%s\"\n", quote.Replace(pair))
	}
	return []byte(b.String())
}

// caFiles returns the CAs. RKE2 uses existing files in these locations instead of generating its
// own.
func caFiles(in *Input) []file {
	var files []file
	add := func(pair KeyPair, elem ...string) {
		if len(pair.Cert) == 0 {
			return
		}
		base := in.dataPath(append([]string{"server", "tls"}, elem...)...)
		files = append(files,
			file{path: base + ".crt", mode: modePublic, content: pair.Cert, fixed: true},
			file{path: base + ".key", mode: modeSecret, content: pair.Key, fixed: true},
		)
	}
	add(in.CAs.Server, "server-ca")
	add(in.CAs.Client, "client-ca")
	add(in.CAs.EtcdServer, "etcd", "server-ca")
	add(in.CAs.EtcdPeer, "etcd", "peer-ca")
	return files
}

// userFiles returns the files of the spec, with absolute paths and octal permissions. If two files have the same path, the
// last file applies, as on the machine.
func userFiles(in *Input) []file {
	var files []file
	written := map[string]bool{}
	for i := range in.Config.Files {
		spec := &in.Config.Files[i]
		if spec.Path == "" {
			continue
		}
		content := []byte(spec.Content)
		if referenced, ok := in.Contents.Files[i]; ok && spec.ContentFrom != nil {
			content = referenced
		}
		if spec.Encoding == "" {
			content = textFile(content)
		}
		f := file{
			path: path.Clean("/" + spec.Path), owner: strings.TrimSpace(spec.Owner), mode: octal(spec.Permissions), encoding: spec.Encoding,
			content: content, field: fmt.Sprintf("files[%d]", i), referenced: isReferenced(spec),
		}
		if written[f.path] {
			files = slices.DeleteFunc(files, func(other file) bool { return other.path == f.path })
		}
		written[f.path] = true
		files = append(files, f)
	}
	return files
}

// check validates that a machine can write the file.
func (f *file) check(in *Input) {
	if f.path == previousCISScript && in.Config.AgentConfig.CISProfile != "" {
		in.warn(f.field, "Drover prepares the machine for cisProfile without %s: run your script from preRKE2Commands", f.path)
	}
	if f.path == "/" {
		in.refuse(f.field+".path", "a file can't replace the root directory")
	}
	if !isText(f.path) || !isText(f.owner) {
		in.refuse(f.field, "path and owner must be UTF-8 text without null characters")
	}
	if _, err := strconv.ParseUint(f.mode, 8, 12); err != nil && f.mode != "" {
		in.refuse(f.field+".permissions", "%q is not octal: use a value such as \"0640\"", f.mode)
	}
	if _, err := f.decoded(); err != nil {
		in.refuse(f.field, "(%s) %v", f.path, err)
	}
}

// decoded returns the content without base64 encoding. decoded also validates the encoding, because a machine stops
// writing files if the content of one file can't be decoded.
func (f *file) decoded() ([]byte, error) {
	content, err := f.withoutBase64()
	if err != nil {
		return nil, err
	}
	if f.encoding == bootstrapv1.Gzip || f.encoding == bootstrapv1.GzipBase64 {
		if err := checkGzip(content); err != nil {
			return nil, fmt.Errorf("the content is not gzip, as specified by encoding: %s", f.encoding)
		}
	}
	return content, nil
}

func (f *file) withoutBase64() ([]byte, error) {
	if f.encoding != bootstrapv1.Base64 && f.encoding != bootstrapv1.GzipBase64 {
		return f.content, nil
	}
	content, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(unixText(string(f.content))), ""))
	if err != nil {
		return nil, fmt.Errorf("the content is not base64, as specified by encoding: %s", f.encoding)
	}
	return content, nil
}

// octal returns permissions as four octal digits. octal accepts every notation that cloud-init accepts, such as 644, 0o644
// and 100644. Other values are returned unchanged.
func octal(permissions string) string {
	mode, err := strconv.ParseUint(strings.TrimPrefix(strings.TrimSpace(permissions), "0o"), 8, 32)
	if err != nil {
		return permissions
	}
	return fmt.Sprintf("%04o", mode&0o7777)
}

// marshalFile returns a file with a value as YAML. Only root can read the file, because such files can contain
// credentials.
func marshalFile(target string, value any) (file, error) {
	look := configLayout
	if target == registriesPath {
		look = registriesLayout
	}
	content, err := marshalYAML(value, look)
	if err != nil {
		return file{}, fmt.Errorf("%s: %w", target, err)
	}
	return file{path: target, mode: modeSecret, content: content}, nil
}
