package cri

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
)

// images is the image service of the CRI. All images of the catalog are always present.
type images struct {
	runtimeapi.UnimplementedImageServiceServer
	store
}

// PullImage does nothing. The error is NotFound if the catalog does not contain the image.
func (s *images) PullImage(_ context.Context, q *runtimeapi.PullImageRequest) (*runtimeapi.PullImageResponse, error) {
	name := q.GetImage().GetImage()
	if _, err := s.find(name); err != nil {
		return nil, status.Error(codes.NotFound, err.Error())
	}
	return &runtimeapi.PullImageResponse{ImageRef: name}, nil
}

// ImageStatus returns the status of an image, or an empty response if the catalog does not contain the image.
func (s *images) ImageStatus(_ context.Context, q *runtimeapi.ImageStatusRequest) (*runtimeapi.ImageStatusResponse, error) {
	name, response := q.GetImage().GetImage(), &runtimeapi.ImageStatusResponse{}
	if image, err := s.find(name); err == nil {
		response.Image = &runtimeapi.Image{Id: name, RepoTags: []string{name}, Size: 1 << 20, Spec: &runtimeapi.ImageSpec{Image: name}}
		if image != nil {
			response.Image.Uid = &runtimeapi.Int64Value{Value: int64(image.user())}
		}
	}
	return response, nil
}

// pauseImage is on every machine without a catalog, like the image of sandboxes on a node of RKE2.
const pauseImage = "docker.io/rancher/mirrored-pause:3.6"

// ListImages returns at most pauseImage, because other images have no versions that could be listed.
func (s *images) ListImages(context.Context, *runtimeapi.ListImagesRequest) (*runtimeapi.ListImagesResponse, error) {
	if s.catalog != nil {
		return &runtimeapi.ListImagesResponse{}, nil
	}
	return &runtimeapi.ListImagesResponse{Images: []*runtimeapi.Image{{Id: pauseImage, RepoTags: []string{pauseImage}, Size: 1 << 20, Pinned: true}}}, nil
}

// ImageFsInfo reports very little used space, so that the kubelet never deletes images.
func (s *images) ImageFsInfo(context.Context, *runtimeapi.ImageFsInfoRequest) (*runtimeapi.ImageFsInfoResponse, error) {
	usage := []*runtimeapi.FilesystemUsage{{
		Timestamp:  now(),
		FsId:       &runtimeapi.FilesystemIdentifier{Mountpoint: "/"},
		UsedBytes:  &runtimeapi.UInt64Value{Value: 1 << 20},
		InodesUsed: &runtimeapi.UInt64Value{Value: 1},
	}}
	return &runtimeapi.ImageFsInfoResponse{ImageFilesystems: usage, ContainerFilesystems: usage}, nil
}
