//go:build host

// Command rke2 stands in for RKE2 on a test host. Under other names, the program is kubectl and the surroundings of
// the host. docs/host-test.md lists what the program checks.
package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

func main() {
	if err := run(filepath.Base(os.Args[0]), os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(name string, args []string) error {
	switch line := strings.Join(args, " "); {
	case name == "surroundings":
		return surroundings(context.Background())
	case name == "kubectl":
		return kubectl(args)
	case name == "etcdctl":
		return etcdctl(args)
	case line == "--version":
		version, err := ownVersion()
		fmt.Printf("%s version %s (stand-in)\ngo version go1\n", name, version)
		return err
	case strings.HasPrefix(line, "etcd-snapshot save --name="):
		return saveSnapshot(strings.TrimPrefix(args[2], "--name="))
	case strings.HasPrefix(line, "certificate rotate --data-dir "):
		return rotateCertificates(args[3])
	case strings.HasPrefix(line, "server --cluster-reset "):
		return reset(strings.TrimPrefix(args[len(args)-1], "--cluster-reset-restore-path="))
	case line == "server" || line == "agent":
		ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
		defer stop()
		return node(ctx, line)
	default:
		return fmt.Errorf("the stand-in has no command %q", line)
	}
}

// ownVersion returns the last line of the program's file, where the release is.
func ownVersion() (string, error) {
	program, err := os.ReadFile("/proc/self/exe")
	return string(program[bytes.LastIndexByte(program, '\n')+1:]), err
}

// instant lets a test cut the power, or fill the disk.
func instant(what string) {
	_ = exec.CommandContext(context.Background(), "/usr/local/sbin/instant", what).Run() // most tests do not listen
}

// kubectl reads the imitated API, knows the name of the Node, and appends its annotations to /run/annotations.
func kubectl(args []string) error {
	var name []byte
	var words []string
	for _, arg := range args {
		if path, ok := strings.CutPrefix(arg, "--kubeconfig="); ok {
			name, _ = os.ReadFile(path) // checked below
		} else if !strings.HasPrefix(arg, "--") {
			words = append(words, arg)
		}
	}
	switch {
	case len(name) == 0:
		return errors.New("no kubeconfig of the kubelet")
	case slices.Contains(args, "--raw=/metrics"):
		metrics, err := os.ReadFile(apiFolder + "metrics")
		fmt.Print(string(metrics))
		return err
	case len(words) > 1 && words[0] == "get":
		return get(words[1], strings.TrimPrefix(args[len(args)-1], "--output=jsonpath="))
	case slices.Equal(words, []string{"auth", "whoami"}):
		fmt.Printf("system:node:%s", name)
		return nil
	case len(words) > 3 && slices.Equal(words[:3], []string{"annotate", "node", string(name)}):
		before, _ := os.ReadFile("/run/annotations") // missing at first
		return os.WriteFile("/run/annotations", append(before, strings.Join(words[3:], "\n")+"\n"...), 0o644)
	default:
		return fmt.Errorf("the stand-in has no command %q", words)
	}
}

// surroundings serves the mirror, and opens the ports of a load balancer and of another server.
func surroundings(ctx context.Context) error {
	failed := make(chan error)
	for _, address := range []string{"127.0.0.1:8080", "127.0.0.10:9345", "127.0.0.11:9345", "127.0.0.11:6443"} {
		listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
		if err != nil {
			return err
		}
		go func() { failed <- http.Serve(listener, http.HandlerFunc(serveMirror)) }()
	}
	if err := notifyReady(ctx); err != nil {
		return err
	}
	return <-failed
}

// serveMirror appends the path of each request to /run/requests.
func serveMirror(w http.ResponseWriter, r *http.Request) {
	log, err := os.OpenFile("/run/requests", os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err == nil {
		_, err = fmt.Fprintln(log, r.URL.Path)
		err = errors.Join(err, log.Close())
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	http.FileServer(http.Dir("/srv/mirror")).ServeHTTP(w, r)
}

// notifyReady ends the start of a unit with Type=notify (sd_notify(3)).
func notifyReady(ctx context.Context) error {
	conn, err := new(net.Dialer).DialContext(ctx, "unixgram", os.Getenv("NOTIFY_SOCKET"))
	if err != nil {
		return err
	}
	_, err = conn.Write([]byte("READY=1"))
	return errors.Join(err, conn.Close())
}
