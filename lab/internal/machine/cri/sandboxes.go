package cri

import (
	"context"

	"github.com/google/uuid"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"k8s.io/apimachinery/pkg/labels"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// RunPodSandbox records a pod. All pods use the network of the machine.
func (s *service) RunPodSandbox(_ context.Context, q *runtimeapi.RunPodSandboxRequest) (*runtimeapi.RunPodSandboxResponse, error) {
	namespaces := q.GetConfig().GetLinux().GetSecurityContext().GetNamespaceOptions()
	if namespaces == nil {
		namespaces = &runtimeapi.NamespaceOption{Network: runtimeapi.NamespaceMode_NODE}
	}
	sandbox := &runtimeapi.PodSandboxStatus{
		Id:          uuid.NewString(),
		Metadata:    q.GetConfig().GetMetadata(),
		State:       runtimeapi.PodSandboxState_SANDBOX_READY,
		CreatedAt:   now(),
		Labels:      q.GetConfig().GetLabels(),
		Annotations: q.GetConfig().GetAnnotations(),
		Network:     &runtimeapi.PodSandboxNetworkStatus{Ip: s.nodeIP},
		Linux:       &runtimeapi.LinuxPodSandboxStatus{Namespaces: &runtimeapi.Namespace{Options: namespaces}},
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sandboxes[sandbox.Id] = sandbox
	return &runtimeapi.RunPodSandboxResponse{PodSandboxId: sandbox.Id}, nil
}

// StopPodSandbox kills all processes of the sandbox. The kubelet has already stopped the containers gracefully.
func (s *service) StopPodSandbox(ctx context.Context, q *runtimeapi.StopPodSandboxRequest) (*runtimeapi.StopPodSandboxResponse, error) {
	for _, c := range s.find(func(c *container) bool { return c.sandbox == q.GetPodSandboxId() }) {
		if err := c.stop(ctx, 0); err != nil {
			return nil, err
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if old := s.sandboxes[q.GetPodSandboxId()]; old != nil {
		// This is a copy, because a client may still receive the original.
		stopped := proto.CloneOf(old)
		stopped.State = runtimeapi.PodSandboxState_SANDBOX_NOTREADY
		s.sandboxes[old.Id] = stopped
	}
	return &runtimeapi.StopPodSandboxResponse{}, nil
}

// RemovePodSandbox removes a pod and its containers. If the pod no longer exists, the result is a success.
func (s *service) RemovePodSandbox(ctx context.Context, q *runtimeapi.RemovePodSandboxRequest) (*runtimeapi.RemovePodSandboxResponse, error) {
	if _, err := s.StopPodSandbox(ctx, &runtimeapi.StopPodSandboxRequest{PodSandboxId: q.GetPodSandboxId()}); err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, c := range s.containers {
		if c.sandbox == q.GetPodSandboxId() {
			c.forget()
			delete(s.containers, id)
		}
	}
	delete(s.sandboxes, q.GetPodSandboxId())
	return &runtimeapi.RemovePodSandboxResponse{}, nil
}

// sandbox returns a pod. If the pod does not exist, the error is the one that the kubelet expects. The caller holds
// s.mu.
func (s *service) sandbox(id string) (*runtimeapi.PodSandboxStatus, error) {
	sandbox := s.sandboxes[id]
	if sandbox == nil {
		return nil, status.Errorf(codes.NotFound, "sandbox %s does not exist", id)
	}
	return sandbox, nil
}

// PodSandboxStatus returns the status of a pod. The error is NotFound if the pod was removed.
func (s *service) PodSandboxStatus(_ context.Context, q *runtimeapi.PodSandboxStatusRequest) (*runtimeapi.PodSandboxStatusResponse, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	sandbox, err := s.sandbox(q.GetPodSandboxId())
	if err != nil {
		return nil, err
	}
	return &runtimeapi.PodSandboxStatusResponse{Status: sandbox}, nil
}

// ListPodSandbox returns the pods that match all parts of the filter.
func (s *service) ListPodSandbox(_ context.Context, q *runtimeapi.ListPodSandboxRequest) (*runtimeapi.ListPodSandboxResponse, error) {
	filter := q.GetFilter()
	s.mu.Lock()
	defer s.mu.Unlock()
	response := &runtimeapi.ListPodSandboxResponse{}
	for _, sandbox := range s.sandboxes {
		otherID := filter.GetId() != "" && filter.GetId() != sandbox.Id
		otherState := filter.GetState() != nil && filter.GetState().GetState() != sandbox.State
		if otherID || otherState || !labels.SelectorFromSet(filter.GetLabelSelector()).Matches(labels.Set(sandbox.Labels)) {
			continue
		}
		response.Items = append(response.Items, &runtimeapi.PodSandbox{
			Id: sandbox.Id, Metadata: sandbox.Metadata, State: sandbox.State, CreatedAt: sandbox.CreatedAt,
			Labels: sandbox.Labels, Annotations: sandbox.Annotations,
		})
	}
	return response, nil
}
