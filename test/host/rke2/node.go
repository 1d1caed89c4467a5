//go:build host

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"
)

const containerdSocket = "/run/k3s/containerd/containerd.sock"

// node runs a server or an agent until the context ends.
func node(ctx context.Context, role string) error {
	c, err := readConfig()
	if err != nil {
		return err
	}
	if err := errors.Join(checkProfile(c.Profile, role), join(ctx, c, role), stageRuntime(c)); err != nil {
		return err
	}
	if err := writeState(c); err != nil {
		return err
	}
	if err := startComponents(ctx, c, role); err != nil {
		return err
	}
	containerd := exec.CommandContext(ctx, "containerd", "--log-level=error", "--address="+containerdSocket,
		"--state="+filepath.Dir(containerdSocket), "--root="+filepath.Join(c.DataDir, "agent/containerd"))
	containerd.Env = append(os.Environ(), "NOTIFY_SOCKET=")
	containerd.Stderr = os.Stderr
	containerd.Cancel = func() error { return containerd.Process.Signal(syscall.SIGTERM) }
	if err := containerd.Start(); err != nil {
		return err
	}
	ended := make(chan error, 1)
	go func() { ended <- containerd.Wait() }()
	for poll := time.Tick(200 * time.Millisecond); ; {
		select {
		case err := <-ended:
			if ctx.Err() == nil {
				return errors.Join(errors.New("containerd has ended"), err)
			}
			return nil
		case <-poll:
			if held() || refuses(c.APIServerArgs) || exec.CommandContext(ctx, "ctr", "--address="+containerdSocket, "version").Run() != nil {
				continue
			}
			watchArchives(ctx, c)
			if err := notifyReady(ctx); err != nil {
				return err
			}
			poll = nil
		}
	}
}

// held reports whether a test stops the start here.
func held() bool {
	_, err := os.Stat("/hold-start")
	return err == nil && os.WriteFile("/run/held", nil, 0o644) == nil
}

// join checks that a node has a token, and reaches its server.
func join(ctx context.Context, c *config, role string) error {
	if c.Token == "" {
		return errors.New("the token is missing")
	}
	// The file stands for a datastore that only one token opens.
	if token, err := os.ReadFile("/datastore"); err == nil && string(token) != c.Token {
		return errors.New("bootstrap data already found and encrypted with different token")
	}
	if c.Server == "" && role == "server" {
		return nil
	}
	server, err := url.Parse(c.Server)
	if err != nil || server.Scheme != "https" {
		return fmt.Errorf("the server %q is not an https URL", c.Server)
	}
	conn, err := (&net.Dialer{Timeout: time.Minute}).DialContext(ctx, "tcp", server.Host)
	if err != nil {
		return err
	}
	return conn.Close()
}

// writeState writes the files of RKE2 that the bootstrap script uses, and the settings for the tests.
func writeState(c *config) error {
	self, err := os.Executable()
	if err != nil {
		return err
	}
	settings, err := json.Marshal(c)
	if err != nil {
		return err
	}
	link := func(name, target string) error {
		name = filepath.Join(c.DataDir, "bin", name)
		return errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.RemoveAll(name), os.Symlink(target, name))
	}
	return errors.Join(
		link("kubectl", self), link("ctr", "/usr/bin/ctr"), link("crictl", "/usr/libexec/crictl"),
		os.MkdirAll(filepath.Join(c.DataDir, "agent"), 0o700),
		os.WriteFile(filepath.Join(c.DataDir, "agent/kubelet.kubeconfig"), []byte(c.NodeName), 0o600),
		os.WriteFile("/run/rke2-settings.json", settings, 0o600),
	)
}
