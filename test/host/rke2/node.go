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
	"strings"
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
	if err := errors.Join(checkProfile(c.Profile, role), checkRoute(), join(ctx, c, role)); err != nil {
		return err
	}
	if err := writeState(c, role); err != nil {
		return err
	}
	if err := startComponents(ctx, c, role); err != nil {
		return err
	}
	containerd := exec.CommandContext(ctx, filepath.Join(c.DataDir, "bin/containerd"), "--log-level=error", "--address="+containerdSocket,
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
			instant("RKE2 has written its files")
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

// checkRoute: if the file /uplink exists, RKE2 needs a default route to choose its address.
func checkRoute() error {
	routes, err := os.ReadFile("/proc/net/route")
	if err == nil && exists("/uplink") && !strings.Contains(string(routes), "lo\t00000000") {
		return errors.New("no default routes found")
	}
	return err
}

// writeState writes the files of RKE2 in RKE2's order, and the settings for the tests.
func writeState(c *config, role string) error {
	if err := ensureKeys(c, role); err != nil {
		return err
	}
	if err := stageRuntime(c); err != nil {
		return err
	}
	if role == "server" && exists(clusterFolder) {
		if err := startEtcd(c); err != nil {
			return err
		}
	}
	settings, err := json.Marshal(c)
	return errors.Join(err, register(), write(filepath.Join(c.DataDir, "agent/kubelet.kubeconfig"), c.NodeName),
		os.WriteFile("/run/rke2-settings.json", settings, 0o600))
}
