package cri

import (
	"context"
	"log/slog"
	"path/filepath"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/cri-streaming/pkg/streaming"
)

// service is the runtime service of the CRI.
type service struct {
	// All other calls return the error "unimplemented".
	runtimeapi.UnimplementedRuntimeServiceServer
	nodeIP   string
	images   store
	rootDir  string // where containers with a root file system make it
	stateDir string
	log      *slog.Logger
	streams  streaming.Server

	mu         sync.Mutex
	sandboxes  map[string]*runtimeapi.PodSandboxStatus
	containers map[string]*container
}

func newService(options Options, log *slog.Logger) *service {
	return &service{
		nodeIP:     options.NodeIP,
		images:     store{catalog: options.Images, programDir: options.ProgramDir},
		rootDir:    filepath.Join(filepath.Dir(options.Socket), "rootfs"),
		stateDir:   options.StateDir,
		log:        log,
		sandboxes:  map[string]*runtimeapi.PodSandboxStatus{},
		containers: map[string]*container{},
	}
}

func now() int64 { return time.Now().UnixNano() }

// Version returns the name of the runtime and the version of the CRI. This is the first call of the kubelet.
func (s *service) Version(context.Context, *runtimeapi.VersionRequest) (*runtimeapi.VersionResponse, error) {
	return &runtimeapi.VersionResponse{Version: "0.1.0", RuntimeName: "lab", RuntimeVersion: "1.0.0", RuntimeApiVersion: "v1"}, nil
}

// Status always reports ready, because pods need no network of their own.
func (s *service) Status(context.Context, *runtimeapi.StatusRequest) (*runtimeapi.StatusResponse, error) {
	return &runtimeapi.StatusResponse{Status: &runtimeapi.RuntimeStatus{Conditions: []*runtimeapi.RuntimeCondition{
		{Type: runtimeapi.RuntimeReady, Status: true},
		{Type: runtimeapi.NetworkReady, Status: true},
	}}}, nil
}

// RuntimeConfig returns a cgroup driver, because the kubelet does not start without one.
func (s *service) RuntimeConfig(context.Context, *runtimeapi.RuntimeConfigRequest) (*runtimeapi.RuntimeConfigResponse, error) {
	return &runtimeapi.RuntimeConfigResponse{Linux: &runtimeapi.LinuxRuntimeConfiguration{CgroupDriver: runtimeapi.CgroupDriver_CGROUPFS}}, nil
}

// UpdateRuntimeConfig ignores the address range of pods, which pods do not use here.
func (s *service) UpdateRuntimeConfig(context.Context, *runtimeapi.UpdateRuntimeConfigRequest) (*runtimeapi.UpdateRuntimeConfigResponse, error) {
	return &runtimeapi.UpdateRuntimeConfigResponse{}, nil
}

// UpdateContainerResources does nothing, because resource limits have no effect.
func (s *service) UpdateContainerResources(context.Context, *runtimeapi.UpdateContainerResourcesRequest) (*runtimeapi.UpdateContainerResourcesResponse, error) {
	return &runtimeapi.UpdateContainerResourcesResponse{}, nil
}

// ListContainerStats returns no statistics.
func (s *service) ListContainerStats(context.Context, *runtimeapi.ListContainerStatsRequest) (*runtimeapi.ListContainerStatsResponse, error) {
	return &runtimeapi.ListContainerStatsResponse{}, nil
}

// ListPodSandboxStats returns no statistics.
func (s *service) ListPodSandboxStats(context.Context, *runtimeapi.ListPodSandboxStatsRequest) (*runtimeapi.ListPodSandboxStatsResponse, error) {
	return &runtimeapi.ListPodSandboxStatsResponse{}, nil
}

// lookup returns a container, or nil if the container does not exist.
func (s *service) lookup(id string) *container {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.containers[id]
}

// get returns a container. If the container does not exist, the error is the one that the kubelet expects.
func (s *service) get(id string) (*container, error) {
	if c := s.lookup(id); c != nil {
		return c, nil
	}
	return nil, status.Errorf(codes.NotFound, "container %s does not exist", id)
}

func (s *service) find(wanted func(*container) bool) []*container {
	s.mu.Lock()
	defer s.mu.Unlock()
	var found []*container
	for _, c := range s.containers {
		if wanted(c) {
			found = append(found, c)
		}
	}
	return found
}

// stopAll stops all containers at the same time.
func (s *service) stopAll(grace time.Duration) {
	var all sync.WaitGroup
	for _, c := range s.find(func(*container) bool { return true }) {
		all.Go(func() { _ = c.stop(context.Background(), grace) })
	}
	all.Wait()
}
