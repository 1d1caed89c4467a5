//go:build host

package main

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// clusterFolder stands for what the cluster remembers of the node. Only if it exists, a server has etcd.
const clusterFolder = "/cluster/"

var (
	agentPairs  = []string{"agent/client-kubelet", "agent/serving-kubelet", "agent/client-kube-proxy"}
	serverPairs = []string{"server/tls/client-admin", "server/tls/client-scheduler", "server/tls/serving-kube-apiserver", "server/tls/etcd/client"}
)

// ensureKeys creates missing keys and certificates without a sync, and fails for an empty one (k3s: pkg/daemons/control/deps).
func ensureKeys(c *config, role string) error {
	pairs := agentPairs
	if role == "server" {
		pairs = slices.Concat(serverPairs, agentPairs)
	}
	for _, pair := range pairs {
		for _, ending := range []string{".key", ".crt"} {
			if _, err := loadOrCreate(filepath.Join(c.DataDir, pair+ending)); err != nil {
				return err
			}
		}
	}
	return nil
}

func loadOrCreate(path string) (string, error) {
	if !exists(path) {
		if err := write(path, rand.Text()); err != nil {
			return "", err
		}
	}
	content, err := os.ReadFile(path)
	if err == nil && len(content) == 0 {
		err = fmt.Errorf("error loading key from %s", path)
	}
	return string(content), err
}

// rotateCertificates moves the keys aside (k3s: pkg/cli/cert).
func rotateCertificates(dataDir string) error {
	backup := filepath.Join(dataDir, fmt.Sprint("agent/tls-", time.Now().UnixNano()))
	for _, pair := range slices.Concat(serverPairs, agentPairs) {
		for _, ending := range []string{".key", ".crt"} {
			path := filepath.Join(dataDir, pair+ending)
			content, err := os.ReadFile(path)
			if err != nil {
				continue
			}
			if err := write(filepath.Join(backup, filepath.Base(path)), string(content)); err != nil {
				return err
			}
			if err := os.Remove(path); err != nil {
				return err
			}
		}
	}
	return nil
}

// register fails unless the node has the password with which it has first registered (k3s: pkg/nodepassword).
func register() error {
	if !exists(clusterFolder) {
		return nil
	}
	password, err := loadOrCreate("/etc/rancher/node/password")
	if err != nil {
		return err
	}
	if !exists(clusterFolder + "password") {
		return writeDurably(clusterFolder+"password", []byte(password))
	}
	first, err := os.ReadFile(clusterFolder + "password")
	if err == nil && string(first) != password {
		return errors.New("node password rejected")
	}
	return err
}
