package rke2

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"time"

	"github.com/k3s-io/k3s/pkg/agent/cri"
	"github.com/k3s-io/k3s/pkg/cli/cmds"
	"github.com/k3s-io/k3s/pkg/util"
	"github.com/sirupsen/logrus"
	corev1 "k8s.io/api/core/v1"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"sigs.k8s.io/yaml"
)

const (
	// outdatedPodsInterval is how often RKE2 kills pods of previous manifests.
	outdatedPodsInterval = 20 * time.Second
	// syncInterval is shorter than RKE2's, so that a first start is not delayed.
	syncInterval = 500 * time.Millisecond
)

// awaitAPI returns a channel that is closed when an API server answers. On a server, etcd and the API server must run
// with their current manifests first, as in RKE2 (pkg/executor/staticpod/spw.go of rancher/rke2).
func (n *node) awaitAPI(ctx context.Context) <-chan struct{} {
	ready := make(chan struct{})
	go func() {
		if n.options != nil && !cmds.ServerConfig.DisableAPIServer && !n.awaitCurrentPods(ctx) {
			return
		}
		<-util.APIServerReadyChan(ctx, n.config.AgentConfig.KubeConfigK3sController, util.DefaultAPIServerReadyTimeout)
		close(ready)
	}()
	return ready
}

// awaitCurrentPods returns false if ctx ends first.
func (n *node) awaitCurrentPods(ctx context.Context) bool {
	kills := time.NewTicker(outdatedPodsInterval)
	defer kills.Stop()
	for {
		kill := false
		select {
		case <-ctx.Done():
			return false
		case <-kills.C:
			kill = true
		case <-time.After(syncInterval):
		}
		written := n.apiWritten.Load()
		if !written && !kill {
			continue
		}
		err := errors.Join(n.syncPod(ctx, etcd, kill), n.syncPod(ctx, apiServer, kill))
		if err == nil && written {
			return true
		}
		if err != nil && kill {
			logrus.Infof("Waiting for the static pods: %v", err)
		}
	}
}

// syncPod returns an error unless the pod of a component's manifest is the only one that runs. With kill, syncPod removes
// the pods of previous manifests.
func (n *node) syncPod(ctx context.Context, component string, kill bool) error {
	var pod corev1.Pod
	data, err := os.ReadFile(n.podFile(component))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err := errors.Join(err, yaml.Unmarshal(data, &pod)); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, outdatedPodsInterval)
	defer cancel()
	connection, err := cri.Connection(ctx, runtimeSocket)
	if err != nil {
		return err
	}
	defer func() { _ = connection.Close() }()
	pods := runtimeapi.NewRuntimeServiceClient(connection)
	list, err := pods.ListPodSandbox(ctx, &runtimeapi.ListPodSandboxRequest{Filter: &runtimeapi.PodSandboxFilter{
		LabelSelector: pod.Labels, State: &runtimeapi.PodSandboxStateValue{State: runtimeapi.PodSandboxState_SANDBOX_READY},
	}})
	if err != nil {
		return err
	}
	if len(list.Items) == 1 && list.Items[0].Metadata.Uid == string(pod.UID) {
		return nil
	}
	for _, sandbox := range list.Items {
		if kill && sandbox.Metadata.Uid != string(pod.UID) {
			if _, err := pods.RemovePodSandbox(ctx, &runtimeapi.RemovePodSandboxRequest{PodSandboxId: sandbox.Id}); err != nil {
				return err
			}
		}
	}
	return errors.New(component + " does not run with its current manifest")
}
