package rke2

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/k3s-io/k3s/pkg/agent/cri"
	"github.com/k3s-io/k3s/pkg/cli/cmds"
	"github.com/k3s-io/k3s/pkg/datadir"
	"github.com/sirupsen/logrus"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// previousPodsTimeout is RKE2's own.
const previousPodsTimeout = 5 * time.Minute

// endPreviousPods ends static pods of an earlier start that would be in the way, as RKE2 does (pkg/rke2/rke2_linux.go and
// pkg/executor/staticpod/cleanup.go of rancher/rke2): etcd and the API server before a cluster reset and on a server that
// has lost the name of its member, and all components at the first start after a restore or a rotation of certificates.
// The pods outlive the service.
func endPreviousPods(config *cmds.Server) error {
	data, err := datadir.LocalHome(config.DataDir, false)
	if err != nil {
		return err
	}
	marker := filepath.Join(data, forceRestart)
	var ended []string
	_, nameErr := os.Stat(filepath.Join(data, "server", "db", "etcd", "name"))
	if config.ClusterReset || (errors.Is(nameErr, fs.ErrNotExist) && config.DatastoreEndpoint == "") {
		ended = []string{apiServer, etcd}
	}
	if err := os.Remove(marker); err == nil {
		ended = components
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if config.ClusterResetRestorePath != "" {
		if err := errors.Join(os.MkdirAll(data, 0o755), os.WriteFile(marker, nil, 0o600)); err != nil {
			return err
		}
	}
	for _, component := range ended {
		if err := endStaticPod(data, component); err != nil {
			return err
		}
	}
	return nil
}

// endStaticPod deletes the file of a static pod, so that the kubelet does not start the pod again, and ends the pod.
func endStaticPod(data, component string) error {
	file := filepath.Join(data, "agent", "pod-manifests", component+".yaml")
	if err := os.Remove(file); errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	logrus.Infof("Ending the static pod of %s", component)
	if err := endPods(component); err != nil {
		return fmt.Errorf("failed to end the static pod of %s: %w", component, err)
	}
	return nil
}

// endPods ends the pods of a component in the container runtime: the kubelet does not run yet.
func endPods(component string) error {
	ctx, cancel := context.WithTimeout(context.Background(), previousPodsTimeout)
	defer cancel()
	connection, err := cri.Connection(ctx, runtimeSocket)
	if err != nil {
		logrus.Infof("No pod runs, because the container runtime does not respond: %v", err)
		return nil
	}
	defer func() { _ = connection.Close() }()
	pods := runtimeapi.NewRuntimeServiceClient(connection)
	list, err := pods.ListPodSandbox(ctx, &runtimeapi.ListPodSandboxRequest{})
	if err != nil {
		return err
	}
	for _, pod := range list.Items {
		if pod.Labels["component"] != component || pod.Annotations["kubernetes.io/config.source"] != "file" {
			continue
		}
		if _, err := pods.RemovePodSandbox(ctx, &runtimeapi.RemovePodSandboxRequest{PodSandboxId: pod.Id}); err != nil {
			return err
		}
	}
	return nil
}
