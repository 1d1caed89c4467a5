package compat

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/util/workqueue"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	labv1 "github.com/drover-project/drover/lab/api/v1beta2"
	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/labclient"
)

const (
	// atOnce is the number of files that are processed at the same time.
	atOnce = 6
	// downTimeout limits the end of the lab, also after an interrupt.
	downTimeout = time.Minute
)

// Options configure a run.
type Options struct {
	// Samples is the directory of manifests.
	Samples string
	// Only are parts of the paths of the files to check. Empty means all files.
	Only []string
	// Out receives progress and the table.
	Out io.Writer
}

// Run applies every sample and prints the table. If a check fails, an error is returned.
func Run(ctx context.Context, o Options) (err error) {
	samples, err := loadSamples(o.Samples)
	if err != nil {
		return err
	}
	chosen, err := choose(samples, o)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "lab-compat-")
	if err != nil {
		return fmt.Errorf("make run directory: %w", err)
	}
	r := &runner{chosen: chosen, dir: dir, out: o.Out, start: time.Now(), boots: make(chan struct{}, bootsAtOnce)}
	r.machines.namespaces = map[types.UID]string{}
	rows, err := r.inLab(ctx)
	if ctx.Err() != nil {
		// An interrupted run has no result, and its files are deleted.
		return errors.Join(ctx.Err(), os.RemoveAll(dir))
	}
	logs := filepath.Join(dir, "logs")
	if err != nil {
		return fmt.Errorf("%w (logs are kept in %s)", err, logs)
	}
	if ok := printTable(o.Out, rows); !ok {
		return fmt.Errorf("not compatible: see FAIL above; logs are kept in %s", logs)
	}
	return os.RemoveAll(dir)
}

// choose returns the samples to check. A directory or part of a path that selects none is an error.
func choose(samples []*sample, o Options) ([]*sample, error) {
	samples = slices.DeleteFunc(samples, func(s *sample) bool { return s.ignored || !s.matches(o.Only) })
	for _, part := range o.Only {
		if !slices.ContainsFunc(samples, func(s *sample) bool { return s.matches([]string{part}) }) {
			return nil, fmt.Errorf("no samples: no file in %s has an object of RKE2's and a path with %q in it", o.Samples, part)
		}
	}
	if len(samples) == 0 {
		return nil, fmt.Errorf("no samples: no YAML or JSON file in %s has an object of RKE2's", o.Samples)
	}
	return samples, nil
}

// runner applies the samples in one lab.
type runner struct {
	chosen []*sample
	dir    string
	out    io.Writer
	start  time.Time

	lab      *labclient.Lab
	client   client.WithWatch
	kubectl  *kubectl
	stubs    stubs
	machines machineLog
	boots    chan struct{} // has room for the servers that boot

	printing sync.Mutex
}

func (r *runner) say(format string, args ...any) {
	r.printing.Lock()
	defer r.printing.Unlock()
	_, _ = fmt.Fprintf(r.out, "%6.1f s  %s\n", time.Since(r.start).Seconds(), fmt.Sprintf(format, args...))
}

// inLab starts a lab, runs all checks, and ends the lab in any case.
func (r *runner) inLab(ctx context.Context) (rows []row, err error) {
	step := func(name string) { r.say("%s", name) }
	if r.lab, err = labclient.Start(ctx, labclient.Options{Dir: r.dir, Provider: "drover", Step: step, EndWithCaller: true}); err != nil {
		return nil, fmt.Errorf("start lab: %w", err)
	}
	defer func() {
		endCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), downTimeout)
		defer cancel()
		if downErr := r.lab.Down(endCtx); downErr != nil {
			err = errors.Join(err, fmt.Errorf("end lab: %w", downErr))
		}
	}()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	if err := r.prepare(ctx); err != nil {
		return nil, err
	}
	return r.checkAll(ctx)
}

// prepare makes the management cluster accept the objects of all samples. The preparations end with ctx.
func (r *runner) prepare(ctx context.Context) error {
	scheme := runtime.NewScheme()
	err := errors.Join(clientgoscheme.AddToScheme(scheme), clusterv1.AddToScheme(scheme), apiextensionsv1.AddToScheme(scheme), labv1.AddToScheme(scheme))
	if err != nil {
		return err
	}
	if r.client, err = client.NewWithWatch(r.lab.Management(), client.Options{Scheme: scheme}); err != nil {
		return fmt.Errorf("client of the management cluster: %w", err)
	}
	kube, err := beside.Program("kube")
	if err != nil {
		return err
	}
	kubeconfig, err := r.lab.LocalManagementKubeconfig(ctx, "")
	if err != nil {
		return err
	}
	r.kubectl = &kubectl{program: kube, kubeconfig: kubeconfig, cache: filepath.Join(r.dir, "kubectl")}
	r.stubs = stubKinds(r.chosen, r.client.RESTMapper())
	r.say("%d files; stub definitions of %d kinds that other providers serve", len(r.chosen), len(r.stubs))
	go r.machines.follow(ctx, r.client)
	return installStubs(ctx, r.client, r.stubs)
}

// checkAll checks several samples at a time, and returns their rows in order.
func (r *runner) checkAll(ctx context.Context) ([]row, error) {
	rows := make([]row, len(r.chosen))
	workqueue.ParallelizeUntil(ctx, atOnce, len(rows), func(i int) {
		rows[i] = r.checkOne(ctx, r.chosen[i])
		r.say("%s", rows[i].verdict())
	})
	return rows, ctx.Err()
}
