package labclient

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/cluster-api/util/secret"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/management"
)

// managementTimeout limits the start of another management cluster, which takes about ten seconds on an idle computer.
const managementTimeout = 6 * time.Minute

// AddManagement starts another management cluster with Cluster API, the provider under test and the infrastructure
// provider, and returns an administrator's client configuration. All management clusters share machines and load
// balancers, so a cluster keeps both after a move.
func (l *Lab) AddManagement(ctx context.Context, name string) (*rest.Config, error) {
	ctx, cancel := context.WithTimeout(ctx, managementTimeout)
	defer cancel()
	if err := l.Client.AddManagement(ctx, name); err != nil {
		return nil, err
	}
	return l.managementConfig(name)
}

func (l *Lab) managementConfig(name string) (*rest.Config, error) {
	kubeconfig, err := l.ManagementKubeconfig(name)
	if err != nil {
		return nil, err
	}
	config, err := clientcmd.RESTConfigFromKubeConfig(kubeconfig)
	if err != nil {
		return nil, fmt.Errorf("read kubeconfig of the management cluster %s: %w", name, err)
	}
	// The address is reachable only inside the lab.
	config.Dial = l.DialContext
	// A negative rate disables client-side throttling.
	config.QPS = -1
	return config, nil
}

// ManagementKubeconfig returns the kubeconfig of a management cluster for programs inside of the lab.
func (l *Lab) ManagementKubeconfig(name string) ([]byte, error) {
	data, err := os.ReadFile(l.folder.Plane(name).Kubeconfig())
	if errors.Is(err, fs.ErrNotExist) {
		if name == "" {
			return nil, fmt.Errorf("the lab in %s is still starting", l.folder)
		}
		return nil, fmt.Errorf("the lab has no management cluster %q; `lab management add` starts one", name)
	}
	if err != nil {
		return nil, fmt.Errorf("read kubeconfig of the management cluster: %w", err)
	}
	return data, nil
}

// LocalManagementKubeconfig writes a kubeconfig of a management cluster for programs outside of the lab, valid
// until ctx ends. The name of the first management cluster is empty. The caller deletes the file.
func (l *Lab) LocalManagementKubeconfig(ctx context.Context, name string) (path string, err error) {
	inside, err := l.ManagementKubeconfig(name)
	if err != nil {
		return "", err
	}
	return l.Localise(ctx, inside)
}

// LocalWorkloadKubeconfig writes a kubeconfig of a workload cluster whose objects are in the named management cluster.
// The conditions of LocalManagementKubeconfig apply.
func (l *Lab) LocalWorkloadKubeconfig(ctx context.Context, management string, cluster client.ObjectKey) (path string, err error) {
	inside, err := l.WorkloadKubeconfig(ctx, management, cluster)
	if err != nil {
		return "", err
	}
	return l.Localise(ctx, inside)
}

// WorkloadKubeconfig returns the kubeconfig of a workload cluster for programs inside of the lab.
func (l *Lab) WorkloadKubeconfig(ctx context.Context, management string, cluster client.ObjectKey) ([]byte, error) {
	config, err := l.managementConfig(management)
	if err != nil {
		return nil, err
	}
	c, err := clientOf(config)
	if err != nil {
		return nil, err
	}
	stored := &corev1.Secret{}
	key := client.ObjectKey{Namespace: cluster.Namespace, Name: secret.Name(cluster.Name, secret.Kubeconfig)}
	if err := c.Get(ctx, key, stored); err != nil {
		return nil, fmt.Errorf("kubeconfig of cluster %s: %w", cluster, err)
	}
	return stored.Data[secret.KubeconfigDataName], nil
}

// S3 returns the access to the S3 service of a lab that was started with one.
func (l *Lab) S3() management.S3 {
	address := ""
	if server, err := url.Parse(l.management.Host); err == nil {
		address = server.Hostname()
	}
	return management.S3At(address, l.management.CAData)
}
