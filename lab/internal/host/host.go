// Package host is the process that runs a lab. Inside a sandbox, the process starts the management cluster and
// the providers, and contains the infrastructure provider. All processes of the lab end with this process.
package host

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/host/runfolder"
	"github.com/drover-project/drover/lab/internal/infra"
	"github.com/drover-project/drover/lab/internal/infra/balancer"
	"github.com/drover-project/drover/lab/internal/machine"
	"github.com/drover-project/drover/lab/internal/management"
	"github.com/drover-project/drover/lab/internal/management/provider"
)

// Applet is the hidden command of this process. Arguments creates the command line.
const Applet = "host"

// Main runs a lab until a request ends the lab. Main reports progress on standard output, and logs to
// standard error.
func Main(args []string) int {
	var what Arguments
	if len(args) != 1 || json.Unmarshal([]byte(args[0]), &what) != nil {
		fmt.Fprintln(os.Stderr, "host is started by the lab itself")
		return 2
	}
	// If the starting process has ended, a write must not end the lab with a broken pipe.
	signal.Ignore(syscall.SIGPIPE)
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	h := &host{Arguments: what, progress: json.NewEncoder(os.Stdout), log: logr.FromSlogHandler(slog.NewTextHandler(os.Stderr, nil))}
	// Libraries use the same logger.
	klog.SetLogger(h.log)
	ctrl.SetLogger(h.log)
	if err := h.run(ctx, os.Stdin); err != nil {
		h.log.Error(err, "the lab ends")
		h.report(Progress{Failure: err.Error()})
		return 1
	}
	return 0
}

type host struct {
	Arguments

	progress *json.Encoder
	log      logr.Logger
	// bin is the directory of the lab's binaries.
	bin string
	// providers run on the management clusters: Cluster API and the provider under test, if there is one.
	providers []*provider.Provider

	lab *lab
}

// report informs the starting process. If this process has ended, the end of the input shows this.
func (h *host) report(p Progress) { _ = h.progress.Encode(p) }

func (h *host) step(name string) { h.report(Progress{Step: name}) }

// run returns nil after a request to end the lab.
func (h *host) run(ctx context.Context, stdin io.Reader) error {
	lock, err := h.Folder.LockHost()
	if errors.Is(err, runfolder.ErrLocked) {
		return fmt.Errorf("a lab is already running in %s", h.Folder)
	}
	if err != nil {
		return err
	}
	defer func() { _ = lock.Close() }()

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		if !awaitKeep(stdin) {
			cancel()
		}
	}()
	if err := h.start(ctx, cancel); err != nil {
		if ctx.Err() != nil {
			// The request to end came during the start.
			return nil
		}
		return err
	}
	h.report(Progress{Ready: true})
	<-ctx.Done()
	// The end of the processes alone would leave their control groups, and would not keep their logs.
	h.lab.machines.Close()
	return nil
}

func (h *host) start(ctx context.Context, down func()) error {
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find own binary: %w", err)
	}
	h.bin = filepath.Dir(self)
	for _, dir := range h.Providers {
		p, err := provider.Load(dir)
		if err != nil {
			return err
		}
		h.providers = append(h.providers, p)
	}
	h.step("network")
	machines, err := machine.NewManager(string(h.Folder))
	if err != nil {
		return err
	}
	machines.Releases = h.Releases
	h.chooseDisks(machines)
	programs, _, err := h.imagesOfNodes()
	if err != nil {
		return err
	}
	cloud := infra.NewCloud(ctx, infra.Config{
		Machines: machines, LabBinary: self, KubeBinary: filepath.Join(h.bin, "kube"), Programs: programs,
		Timing: balancer.DefaultTiming, Log: h.log,
	})
	h.lab = &lab{machines: machines, cloud: cloud, down: down, status: control.Status{StartedAt: time.Now()}}
	if len(h.providers) > 1 {
		h.lab.status.Provider = h.providers[1].Name
	}
	listener, err := control.Listen(ctx, h.Folder.ControlSocket())
	if err != nil {
		return err
	}
	go func() {
		if err := control.Serve(ctx, listener, h.lab); err != nil {
			h.log.Error(err, "the control socket is closed")
		}
	}()
	if h.Nodes > 0 {
		return h.startBare(ctx)
	}
	return h.startManagement(ctx)
}

// chooseDisks reports what a power loss does to the disks of this lab.
func (h *host) chooseDisks(machines *machine.Manager) {
	if !h.PowerLosses {
		return
	}
	if err := machines.LoseUnsynced(); err != nil {
		h.step("disks keep all writes in a power loss; other disks need root, loop devices and mke2fs: " + err.Error())
		return
	}
	h.step("disks lose what was not synced in a power loss")
}

// startManagement starts the first management cluster. Afterwards the control socket can start the provider under test
// and further management clusters.
func (h *host) startManagement(ctx context.Context) error {
	now := h.providers
	if h.ProviderLater {
		now = h.providers[:1]
	}
	plane, ends, err := h.startPlane(ctx, "", h.lab.machines.Home(), now, h.step)
	if err != nil {
		return err
	}
	if err := h.startS3(ctx, plane); err != nil {
		return err
	}
	if err := h.startMetal3(ctx, plane); err != nil {
		return err
	}
	// Processes that are started later run as long as the lab, not as long as the request.
	h.lab.core.provide(starter(ctx, plane, h.providers[0]), ends[0])
	if len(h.providers) > 1 {
		var end func()
		if !h.ProviderLater {
			end = ends[1]
		}
		h.lab.provide(starter(ctx, plane, h.providers[1]), end)
	}
	h.lab.startWith(func(wait context.Context, name string) error { return h.addPlane(ctx, wait, name) })
	h.lab.prepare = func(wait context.Context, cluster types.NamespacedName) error {
		return startWithin(ctx, wait, func(ctx context.Context) error { return h.prepareManagement(ctx, plane, cluster) })
	}
	h.lab.ready.Store(true)
	return nil
}

// startS3 starts the S3 service, if the lab has one.
func (h *host) startS3(ctx context.Context, plane *management.Plane) error {
	if !h.S3 {
		return nil
	}
	h.step("S3 service")
	return plane.StartS3(ctx)
}
