package labclient

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"os"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/drover-project/drover/lab/internal/host/control"
)

// Localise writes a copy of a kubeconfig in which ports on 127.0.0.1 replace the servers. This process forwards
// connections from these ports until ctx ends.
func (l *Lab) Localise(ctx context.Context, inside []byte) (path string, err error) {
	config, err := clientcmd.Load(inside)
	if err != nil {
		return "", fmt.Errorf("read kubeconfig: %w", err)
	}
	for name, entry := range config.Clusters {
		server, err := url.Parse(entry.Server)
		if err != nil {
			return "", fmt.Errorf("server of kubeconfig: %w", err)
		}
		local, err := l.forward(ctx, server.Host)
		if err != nil {
			return "", err
		}
		if entry.TLSServerName == "" {
			entry.TLSServerName = server.Hostname()
		}
		entry.Server = "https://" + local
		config.Clusters[name] = entry
	}
	data, err := clientcmd.Write(*config)
	if err != nil {
		return "", fmt.Errorf("write kubeconfig: %w", err)
	}
	return l.WriteKubeconfig(data)
}

// WriteKubeconfig writes a kubeconfig to a new file in the run directory. The caller deletes the file.
func (l *Lab) WriteKubeconfig(data []byte) (path string, err error) {
	file, err := os.CreateTemp(string(l.folder), "kubeconfig-")
	if err != nil {
		return "", fmt.Errorf("write kubeconfig: %w", err)
	}
	defer func() { _ = file.Close() }()
	if _, err := file.Write(data); err != nil {
		return "", fmt.Errorf("write kubeconfig: %w", err)
	}
	return file.Name(), nil
}

// forward forwards connections from a free port on 127.0.0.1 to an IP address and port in the lab's network
// until ctx ends, and returns the local address.
func (l *Lab) forward(ctx context.Context, inside string) (local string, err error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", fmt.Errorf("forward to %s: %w", inside, err)
	}
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				far, err := l.DialContext(ctx, "tcp", inside)
				if err != nil {
					_ = conn.Close()
					return
				}
				control.Pipe(far, conn)
			}()
		}
	}()
	return listener.Addr().String(), nil
}
