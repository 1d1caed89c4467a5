package render

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// RKE2 ignores the Secret with the settings of the bucket as soon as one key etcd-s3-* differs from its default
// (k3s-io/k3s: pkg/etcd/s3, GetClient). If the spec shows that the user sets such a key, config.yaml has all settings.
// The script resets the keys that only the machine shows, because the data of that machine have no credentials.

// addS3 adds the bucket for snapshots.
func (s settings) addS3(in *Input) {
	backup := &in.Server.Etcd.BackupConfig
	if backup.S3 == nil {
		return
	}
	s["etcd-s3"] = true
	// Without etcd-s3-retention, RKE2 copies etcd-snapshot-retention to that key (k3s-io/k3s#13770). RKE2 would then
	// ignore the Secret, which has the real number, or keep too few snapshots in the bucket.
	if in.s3FromSecret() {
		s["etcd-s3-config-secret"] = controlplanev1.S3ConfigSecretName
		s["etcd-s3-retention"] = defaultS3Retention
	} else {
		s.addBucket(in)
		if backup.Retention != "" {
			s["etcd-s3-retention"] = cmp.Or(backup.BucketRetention(), defaultS3Retention)
		}
	}
	s.omitNewerS3Keys(in)
}

// RKE2's defaults.
const (
	defaultS3Endpoint  = "s3.amazonaws.com"
	defaultS3Region    = "us-east-1"
	defaultS3Retention = "5"
)

// omitNewerS3Keys removes the keys that the release does not know. A server can start without them.
func (s settings) omitNewerS3Keys(in *Input) {
	for name := range s {
		if _, known := keyTable[name].startsAt(in.Version); !known && strings.HasPrefix(name, "etcd-s3-") {
			delete(s, name)
		}
	}
}

// checkS3Release reports the settings that the release ignores, in config.yaml as well as in the Secret. A restored
// server would then fail to download its data.
func checkS3Release(in *Input) {
	s3 := in.Server.Etcd.BackupConfig.S3
	if s3 == nil || in.Role == Worker || in.Version.IsZero() {
		return
	}
	check := func(field, name, remedy string, needed bool) {
		first, known := keyTable[name].startsAt(in.Version)
		field = "serverConfig.etcd.backupConfig.s3." + field
		switch {
		case known:
		case needed && in.Restore != "":
			in.refuse(field, "RKE2 %s does not support %s, and can't download the snapshot: %s, or use %s or later", in.Version, name, remedy, first)
		default:
			in.warn(field, "RKE2 %s ignores %s, so uploads of snapshots can fail: %s, or use %s or later", in.Version, name, remedy, first)
		}
	}
	// Without the key, RKE2 uses the path, except at a few large providers that also accept the host name.
	if lookup := s3.BucketLookupType; lookup == "dns" || lookup == "path" {
		check("bucketLookupType", "etcd-s3-bucket-lookup-type", "remove the field", lookup == "dns")
	}
	if s3.S3CredentialSecret != nil && in.Contents.S3.SessionToken != "" {
		check("s3CredentialSecret", "etcd-s3-session-token", "use credentials without aws_session_token", true)
	}
}

// addBucket adds what RKE2 needs to reach the bucket. The certificate of the endpoint is verified unless the user
// disables the verification.
func (s settings) addBucket(in *Input) {
	s3, secrets := in.Server.Etcd.BackupConfig.S3, &in.Contents.S3
	s.setString("etcd-s3-endpoint", s3.Endpoint)
	s.setString("etcd-s3-bucket", s3.Bucket)
	s.setString("etcd-s3-region", s3.Region)
	s.setString("etcd-s3-folder", s3.Folder)
	s.setString("etcd-s3-bucket-lookup-type", s3.BucketLookupType)
	s.setString("etcd-s3-proxy", s3.Proxy)
	s.setBool("etcd-s3-insecure", s3.Insecure)
	s.setBool("etcd-s3-skip-ssl-verify", !ptr.Deref(s3.EnforceSSLVerify, true))
	if s3.S3CredentialSecret != nil {
		s["etcd-s3-access-key"] = secrets.AccessKey
		s["etcd-s3-secret-key"] = secrets.SecretKey
		s.setString("etcd-s3-session-token", secrets.SessionToken)
	}
	if s3.EndpointCASecret != nil {
		s["etcd-s3-endpoint-ca"] = s3CAPath
	}
}

// s3FromSecret reports whether the server reads the S3 settings and credentials from a Secret in the workload cluster.
// The control-plane controller updates the Secret. A server can start without the Secret.
func (in *Input) s3FromSecret() bool {
	s3 := in.Server.Etcd.BackupConfig.S3
	return in.Role != Worker && !in.Adopted && s3 != nil && s3.S3CredentialSecret != nil && in.Version.HasS3ConfigSecret() && len(usersS3Keys(in)) == 0
}

var (
	// s3Key matches a key in YAML or JSON, also inside a command, but no flag. The group contains the key.
	s3Key = regexp.MustCompile(`(?:^|[^\w-]|\\n)(etcd-s3-[a-z-]+)\+?\\?["']?[ \t]*:`)
	// commentLine matches a comment of YAML and of the shell.
	commentLine = regexp.MustCompile(`(?m)^[ \t]*#.*$`)
)

// usersS3Keys returns the keys etcd-s3-* that the user's files and commands contain, by field.
func usersS3Keys(in *Input) map[string][]string {
	found := map[string][]string{}
	search := func(field, text string) {
		for _, match := range s3Key.FindAllStringSubmatch(commentLine.ReplaceAllString(text, ""), -1) {
			if name := match[1]; keyTable[name].kind != 0 && name != "etcd-s3-config-secret" && !slices.Contains(found[field], name) {
				found[field] = append(found[field], name)
			}
		}
	}
	for _, f := range userFiles(in) {
		// A manifest may contain a Secret with these keys, and config.yaml can't be replaced.
		if f.path != configPath && !strings.HasPrefix(f.path, in.dataPath("server", "manifests")+"/") {
			search(f.field, f.text())
		}
	}
	search("preRKE2Commands", strings.Join(in.Config.PreRKE2Commands, "\n"))
	search("postRKE2Commands", strings.Join(in.Config.PostRKE2Commands, "\n"))
	extra := &in.Config.AgentConfig.AdditionalUserData
	search("agentConfig.additionalUserData", extra.Config+"\n"+strings.Join(joinPairs(extra.Data, ":\n"), "\n"))
	return found
}

// text returns the first MiB of a compressed file, or all of another file, as on the machine. check reports wrong
// encodings.
func (f *file) text() string {
	content, _ := f.withoutBase64()
	if packed, err := gzip.NewReader(bytes.NewReader(content)); err == nil {
		content, _ = io.ReadAll(io.LimitReader(packed, maxHead))
	}
	return string(content)
}

// warnAboutS3Keys names what the user's keys do not reach.
func warnAboutS3Keys(in *Input) {
	s3 := in.Server.Etcd.BackupConfig.S3
	if s3 == nil || in.Role == Worker {
		return
	}
	rotation := ""
	if s3.S3CredentialSecret != nil {
		rotation = "; the credentials are part of the bootstrap data, and running servers receive no new credentials"
	}
	found := usersS3Keys(in)
	for _, field := range sortedKeys(found) {
		in.warn(field, "sets %s only for RKE2, not for the manager%s: use the fields of serverConfig.etcd.backupConfig where they exist",
			strings.Join(found[field], ", "), rotation)
	}
}

// s3ResetPath sorts after the other drop-ins, so its keys apply.
const s3ResetPath = configPath + ".d/~s3-from-secret.yaml"

// removeOwnDropIns removes what an earlier Machine has left on the host, because these drop-ins override all others.
func removeOwnDropIns(b *strings.Builder, in *Input) {
	if in.Role == Worker {
		return
	}
	b.WriteString("rm -f " + quote(s3ResetPath))
	if in.Restore == "" {
		b.WriteString(" " + quote(restoreConfigPath))
	}
	b.WriteString("\n")
}

// makeSnapshotDir creates backupConfig.directory. RKE2's working directory is <data-dir>/server.
func makeSnapshotDir(b *strings.Builder, in *Input) {
	dir := in.Server.Etcd.BackupConfig.Directory
	if dir == "" || !in.keepsEtcd() {
		return
	}
	if !path.IsAbs(dir) {
		dir = in.dataPath("server", dir)
	}
	part(b, "snapshot-dir", values{"snapshots": path.Clean(dir)})
}
