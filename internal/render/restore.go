package render

import (
	"errors"
	"fmt"
	"strings"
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
	// A host may need its own proxy and authority, but only if the service uses them, too.
	if in.s3FromSecret() {
		s["etcd-s3-proxy"], s["etcd-s3-endpoint-ca"], s["etcd-s3-skip-ssl-verify"] = "", "", false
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

// restoreData adds the step that replaces the data of etcd. The step comes before the service is enabled, so that a
// reboot starts no server with other data.
//
// RKE2 writes reset-flag before etcd starts, and ends with status 0 after every request to shut down, also for an error
// such as a failed write to etcd (k3s-io/k3s: pkg/etcd, Reset; pkg/cluster, Start). Only RKE2's message proves the reset.
//
// Each try starts without data of etcd. Data that the host had before are moved aside. Once the service has started,
// the data must never be replaced again, so the step leaves a file of its own. The names belong to the Machine, because
// a host can be used again.
func restoreData(b *strings.Builder, in *Input) {
	step(b, "restore the etcd data")
	fmt.Fprintf(b, `bootstrap_server=%[1]s/server
bootstrap_restored=$bootstrap_server/restored-%[4]s
bootstrap_former=$bootstrap_server/db/before-restore-%[4]s
# bootstrap_restore: replaces the data of etcd. It can be run again after a failure.
bootstrap_restore() {
    rm -rf "$bootstrap_server/db/etcd" "$bootstrap_server/db/reset-flag" || return
    bootstrap_from=$(($(wc -c <"$bootstrap_log") + 1))
    (
        eval "$(bootstrap_environment rke2-server)"
        PATH="$PATH:/usr/local/bin:/opt/rke2/bin"
        exec rke2 server --cluster-reset %[2]s
    ) >>"$bootstrap_log" 2>&1 || return
    if [ ! -e "$bootstrap_server/db/reset-flag" ] ||
        ! tail -c "+$bootstrap_from" "$bootstrap_log" | grep 'cluster membership has been reset' >/dev/null; then
        echo 'RKE2 ended before the reset of etcd was complete'
        return 1
    fi
}
if [ ! -e "$bootstrap_restored" ]; then
    if [ ! -e "$bootstrap_former" ]; then
        mkdir -p %[1]s
        (umask 077 && mkdir -p "$bootstrap_server/db/etcd")
        mv "$bootstrap_server/db/etcd" "$bootstrap_former"
    fi
    bootstrap_retry 5 30 bootstrap_restore
    : >"$bootstrap_restored"
fi
rm -f %[3]s
`, quote(in.dataPath()), quote("--cluster-reset-restore-path="+in.Restore), quote(restoreConfigPath), quote(in.MemberSuffix))
}
