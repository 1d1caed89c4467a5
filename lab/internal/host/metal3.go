package host

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/drover-project/drover/lab/internal/baremetal"
	"github.com/drover-project/drover/lab/internal/machine"
	"github.com/drover-project/drover/lab/internal/management"
	"github.com/drover-project/drover/lab/internal/management/provider"
)

// KubeVIPImage is the image of kube-vip, whose binary the user brings.
const KubeVIPImage = "ghcr.io/kube-vip/kube-vip"

// startMetal3 starts Metal3's provider and the bare-metal operator, if the lab has them.
func (h *host) startMetal3(ctx context.Context, plane *management.Plane) error {
	if !h.Metal3 {
		return nil
	}
	h.step("provider metal3, and the bare-metal operator")
	metal3, err := provider.Load(filepath.Join(h.bin, "providers", "metal3"))
	if err != nil {
		return fmt.Errorf("%w; run `make build`", err)
	}
	if err := plane.AddProvider(ctx, metal3); err != nil {
		return err
	}
	if !h.Images.Has(KubeVIPImage) {
		if err := baremetal.ServeEndpoint(ctx, h.lab.machines); err != nil {
			return err
		}
	}
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find own binary: %w", err)
	}
	programs, _, err := h.imagesOfNodes()
	if err != nil {
		return err
	}
	return baremetal.Start(ctx, plane.REST(), baremetal.Config{
		Machines: h.lab.machines, Consumers: &h.lab.consumers, Log: h.log,
		Blank: machine.Spec{LabBinary: self, KubeBinary: filepath.Join(h.bin, "kube"), Programs: programs},
	})
}
