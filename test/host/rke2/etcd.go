//go:build host

package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

const (
	shim           = "containerd-shim-runc-v2"
	etcdLock       = "/run/etcd.lock"
	encryptionFile = "server/cred/encryption-config.json"
	mebibyte       = 1 << 20
)

// database is the content of etcd.
type database struct {
	// Value stands for the objects of the cluster, and Minor for the version of their format.
	Value, Minor string
	// Bootstrap is the key under which RKE2 keeps Files. It is empty until the first start has saved them.
	Bootstrap string
	Files     map[string]string
	// Size and LogSize are MiB.
	Size, LogSize int
}

func etcdDir(c *config) string { return filepath.Join(c.DataDir, "server/db/etcd") }

func bootstrapKey(token string) string {
	if _, password, isLong := strings.Cut(token, "::server:"); isLong {
		token = password
	}
	return fmt.Sprintf("/bootstrap/%.6x", sha256.Sum256([]byte(token)))
}

func readDatabase(path string) (*database, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	db := &database{}
	return db, json.NewDecoder(bytes.NewReader(bytes.TrimLeft(content, "\x00"))).Decode(db)
}

// bytes begins with the head of a database that etcd has never compacted.
func (db *database) bytes() []byte {
	text, _ := json.Marshal(db) // has only strings and numbers
	return append(append(make([]byte, 64), text...), bytes.Repeat([]byte{'\n'}, db.Size*mebibyte+1)...)
}

func (db *database) save(c *config) error {
	return errors.Join(
		writeDurably(etcdDir(c)+"/member/wal/0.wal", make([]byte, db.LogSize*mebibyte)),
		writeDurably(etcdDir(c)+"/member/snap/db", db.bytes()))
}

// writeDurably writes as etcd does. A file that has the content stays.
func writeDurably(path string, content []byte) error {
	if present, err := os.ReadFile(path); err == nil && bytes.Equal(present, content) {
		return nil
	}
	if err := write(path+".part", string(content)); err != nil {
		return errors.Join(err, os.Remove(path+".part"))
	}
	return errors.Join(command("/usr/bin/sync", path+".part"), os.Rename(path+".part", path), command("/usr/bin/sync", filepath.Dir(path)))
}

func command(name string, args ...string) error {
	if out, err := exec.CommandContext(context.Background(), name, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("error of %s: %w: %s", name, err, out)
	}
	return nil
}

// startEtcd does what k3s does with etcd at a start. The file "served" gets the value and the format of each start.
func startEtcd(c *config) error {
	version, err := ownVersion()
	if err != nil {
		return err
	}
	minor := version[:strings.LastIndex(version, ".")]
	if _, err := loadOrCreate(etcdDir(c) + "/name"); err != nil {
		return err
	}
	if !exists(etcdDir(c) + "/member/snap/db") {
		if err := found(c, minor); err != nil {
			return err
		}
	}
	db, err := reconcile(c, false)
	if err != nil {
		return err
	}
	served, _ := os.ReadFile(clusterFolder + "served") // missing at first
	if err := writeDurably(clusterFolder+"served", fmt.Appendln(served, db.Value, db.Minor, minor)); err != nil {
		return err
	}
	if db.Minor > minor {
		return errors.New("error: cluster cannot be downgraded")
	}
	if db.Value == "bad" {
		return errors.New("error: the API server can't read the data")
	}
	db.Minor = minor
	_ = os.Remove(filepath.Join(c.DataDir, "server/db/reset-flag")) // exists only after a reset
	metrics := fmt.Sprintf("apiserver_encryption_config_controller_last_config_info{hash=\"sha256:%x\"} 1\n", sha256.Sum256([]byte(db.Files[encryptionFile])))
	return errors.Join(db.save(c), runEtcd(c), defragment(c), write(apiFolder+"metrics", metrics),
		write(filepath.Join(c.DataDir, "server/token"), c.Token), write(filepath.Join(c.DataDir, "server/cred/admin.kubeconfig"), "admin"))
}

// found creates a cluster. RKE2 saves its keys only when etcd runs.
func found(c *config, minor string) error {
	db := &database{Value: "empty", Minor: minor, Files: map[string]string{}}
	if err := db.save(c); err != nil {
		return err
	}
	for _, name := range []string{"server/tls/service.key", "server/cred/passwd", encryptionFile} {
		content, err := loadOrCreate(filepath.Join(c.DataDir, name))
		if err != nil {
			return err
		}
		db.Files[name] = content
	}
	instant("RKE2 has started etcd, and has not saved its keys")
	db.Bootstrap = bootstrapKey(c.Token)
	return db.save(c)
}

// reconcile reads a copy of etcd's directory, and gives the disk the files of the datastore, without a sync. Only a
// reset, and new encryption keys, may replace a file (k3s: pkg/cluster, ReconcileBootstrapData).
func reconcile(c *config, resets bool) (*database, error) {
	copied := etcdDir(c) + "-tmp"
	if err := errors.Join(os.RemoveAll(copied), command("cp", "-r", "--sparse=never", "--reflink=never", etcdDir(c), copied)); err != nil {
		return nil, err
	}
	db, err := readDatabase(copied + "/member/snap/db")
	if err := errors.Join(err, os.RemoveAll(copied)); err != nil {
		return nil, err
	}
	if db.Bootstrap != bootstrapKey(c.Token) {
		return nil, errors.New("error: no bootstrap data found in datastore")
	}
	outdated := resets
	for name, want := range db.Files {
		content, err := os.ReadFile(filepath.Join(c.DataDir, name))
		if string(content) == want {
			continue
		}
		mayReplace := err != nil || resets || (name == encryptionFile && len(content) > 0)
		if !mayReplace {
			return nil, fmt.Errorf("error: %s newer than datastore", name)
		}
		outdated = true
	}
	if !outdated {
		return db, nil
	}
	for name, content := range db.Files {
		// A new file, because a truncation would make the kernel write the file at once.
		_ = os.Remove(filepath.Join(c.DataDir, name))
		err = errors.Join(err, write(filepath.Join(c.DataDir, name), content))
	}
	return db, err
}

// runEtcd starts a process that outlives RKE2, below a shim in whose path containerd has resolved the links.
func runEtcd(c *config) error {
	path, err := filepath.EvalSymlinks(filepath.Join(c.DataDir, "bin", shim))
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(context.Background(), path)
	cmd.Env, cmd.SysProcAttr = []string{"ETCD_CONFIG=" + etcdDir(c) + "/config", "PATH=/usr/bin"}, &syscall.SysProcAttr{Setsid: true}
	if err := cmd.Start(); err != nil {
		return err
	}
	go func() { _ = cmd.Wait() }() // the shim ends at once if etcd runs
	return command("timeout", "60", "sh", "-c", "until pgrep -f 'etcd --config-fil[e]'; do sleep 0.05; done")
}

func defragment(c *config) error {
	path := etcdDir(c) + "/member/snap/db"
	return errors.Join(command("cp", "--sparse=never", "--reflink=never", path, path+".tmp"), os.RemoveAll(path+".tmp"))
}

// etcdctl changes the data as a user or Drover would. Usage: etcdctl value|size|log|token|keys VALUE, or etcdctl get
func etcdctl(args []string) error {
	c, err := readConfig()
	if err != nil {
		return err
	}
	db, err := readDatabase(etcdDir(c) + "/member/snap/db")
	if err != nil {
		return err
	}
	switch args[0] {
	case "get":
		fmt.Println(db.Value, db.Minor)
		return nil
	case "value":
		db.Value = args[1]
	case "size":
		db.Size, err = strconv.Atoi(args[1])
	case "log":
		db.LogSize, err = strconv.Atoi(args[1])
	case "token":
		db.Bootstrap = bootstrapKey(args[1])
	case "keys":
		db.Files[encryptionFile] = rand.Text()
	}
	return errors.Join(err, db.save(c))
}
