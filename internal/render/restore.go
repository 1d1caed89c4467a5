package render

import (
	"errors"
)

// restoreConfigPath has the settings of the bucket for the time of the restore. RKE2 can't read the Secret with the
// settings before the cluster exists, and other users can read flags. The name sorts after the user's drop-ins.
const restoreConfigPath = configPath + ".d/~restore.yaml"

// checkRestore validates that the machine can read the restored data.
func (in *Input) checkRestore() error {
	if in.Restore == "" {
		return nil
	}
	if in.Role != FirstServer || in.Server.Etcd.BackupConfig.S3 == nil {
		return errors.New("only a first server with a bucket for snapshots can restore data")
	}
	return nil
}

// restoreFiles returns the drop-in with which RKE2 downloads the data. The manager has stored the data where the spec
// says, so empty values also override the settings of the machine.
func restoreFiles(in *Input) ([]file, error) {
	if in.Restore == "" {
		return nil, nil
	}
	backup := &in.Server.Etcd.BackupConfig
	s := settings{
		"etcd-s3": true, "etcd-s3-timeout": "1h", "etcd-snapshot-dir": backup.Directory,
		"etcd-s3-endpoint": defaultS3Endpoint, "etcd-s3-region": defaultS3Region, "etcd-s3-folder": "",
		"etcd-s3-insecure": false, "etcd-s3-bucket-lookup-type": "",
		// With a log file, the script would not see the message that proves the reset.
		"log": "",
	}
	// The host's own proxy and CA for S3 apply only if the service of RKE2 uses them too. With the Secret, it does not.
	if in.s3FromSecret() {
		s["etcd-s3-proxy"] = ""
		s["etcd-s3-endpoint-ca"] = ""
		s["etcd-s3-skip-ssl-verify"] = false
	}
	if backup.S3.S3CredentialSecret != nil {
		s["etcd-s3-session-token"] = ""
	}
	s.addBucket(in)
	s.omitNewerS3Keys(in)
	config, err := marshalFile(restoreConfigPath, s)
	config.fixed = true
	return []file{config}, err
}
