//go:build host

package main

import (
	"archive/zip"
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// saveSnapshot: a server without etcd writes its release into a file in /snapshots, which a test may omit.
func saveSnapshot(name string) (err error) {
	name += "-1"
	if exists(clusterFolder) {
		name, err = saveData(name)
	} else {
		var version string
		version, err = ownVersion()
		err = errors.Join(err, os.WriteFile("/snapshots/"+name, []byte(version), 0o600))
	}
	if err == nil {
		fmt.Fprintf(os.Stderr, "level=info msg=\"Snapshot %s saved.\"\n", name)
	}
	return err
}

// saveData: etcd syncs the snapshot. RKE2 zips it without a sync, and deletes the original (k3s: pkg/etcd, snapshot.go).
func saveData(name string) (string, error) {
	c, err := readConfig()
	if err != nil {
		return "", err
	}
	content, err := os.ReadFile(etcdDir(c) + "/member/snap/db")
	sum := sha256.Sum256(content)
	content = append(content, sum[:]...)
	path := filepath.Join(cmp.Or(c.SnapshotDir, filepath.Join(c.DataDir, "server/db/snapshots")), name)
	if err := errors.Join(err, writeDurably(path, content)); err != nil || !c.Compress {
		return name, err
	}
	var packed bytes.Buffer
	zipper := zip.NewWriter(&packed)
	entry, err := zipper.Create(name)
	if err != nil {
		return "", err
	}
	_, err = entry.Write(content)
	return name + ".zip", errors.Join(err, zipper.Close(), write(path+".zip", packed.String()), os.Remove(path))
}

// reset has the steps of k3s that write (pkg/etcd: Reset, Restore and Test). It fails while the file /reset-fails exists,
// and with the file /needs-proxy unless it has a proxy for its images.
func reset(snapshot string) error {
	c, err := readConfig()
	if err != nil {
		return err
	}
	flag := filepath.Join(c.DataDir, "server/db/reset-flag")
	if exists(flag) || command("flock", "-n", etcdLock, "true") != nil {
		return errors.New("error: etcd runs, or has been reset already")
	}
	if exists("/needs-proxy") && os.Getenv("HTTPS_PROXY") == "" {
		return errors.New("error: failed to pull an image")
	}
	if err := errors.Join(checkRoute(), os.MkdirAll(etcdDir(c), 0o700), ensureKeys(c, "server"), stageRuntime(c)); err != nil {
		return err
	}
	db, err := readDatabase(snapshot)
	if err := errors.Join(err, os.Rename(etcdDir(c), fmt.Sprint(etcdDir(c), "-old-", time.Now().UnixNano()))); err != nil {
		return err
	}
	// etcd allocates the next file of its log in advance.
	db.LogSize = min(db.LogSize, 128)
	if err := errors.Join(db.save(c), write(etcdDir(c)+"/name", "member"), write(flag, ""), runEtcd(c), defragment(c)); err != nil {
		return err
	}
	if _, err := reconcile(c, true); err != nil {
		return err
	}
	instant("RKE2 has restored the snapshot")
	if exists("/reset-fails") {
		return errors.New("error: the reset has failed")
	}
	fmt.Println("Managed etcd cluster membership has been reset")
	return nil
}
