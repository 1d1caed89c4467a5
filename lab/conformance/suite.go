package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/onsi/ginkgo/v2"
	"github.com/onsi/gomega"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/klog/v2"
	"sigs.k8s.io/cluster-api/test/e2e"
	"sigs.k8s.io/cluster-api/test/framework"
	"sigs.k8s.io/cluster-api/test/framework/clusterctl"
	ctrl "sigs.k8s.io/controller-runtime"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/host/runfolder"
)

const version = "v1.36.3+rke2r1"

// suite contains the inputs that all specs have.
type suite struct {
	config     *clusterctl.E2EConfig
	clusterctl string // path of clusterctl's configuration
	management framework.ClusterProxy
	artifacts  string // folder for the objects and events that a spec saves
}

// runSuite runs one spec with Ginkgo. The steps go to standard output, and the cause of a failure also to standard error.
func runSuite(ctx context.Context, folder runfolder.Folder, s spec) error {
	gomega.RegisterFailHandler(ginkgo.Fail)
	klog.SetLogger(ginkgo.GinkgoLogr)
	ctrl.SetLogger(ginkgo.GinkgoLogr)
	scheme := runtime.NewScheme()
	framework.TryAddDefaultSchemes(scheme)
	more := runtime.NewSchemeBuilder(controlplanev1.AddToScheme, storagev1.AddToScheme)
	if err := more.AddToScheme(scheme); err != nil {
		return err
	}
	ginkgo.Describe(s.name, func() {
		s.declare(ctx, suite{
			config: e2eConfig(), clusterctl: clusterctlConfig(folder), artifacts: filepath.Join(folder.Logs(), s.name),
			// The proxy gets no log collector, because the collector of the framework calls Docker.
			management: framework.NewClusterProxy("management", folder.Plane("").Kubeconfig(), scheme),
		})
		ginkgo.JustAfterEach(func() {
			if report := ginkgo.CurrentSpecReport(); report.Failed() {
				fmt.Fprintf(os.Stderr, "%s: %s\n%s\n", s.name, report.FailureLocation(), report.FailureMessage())
			}
		})
	})
	settings, reporter := ginkgo.GinkgoConfiguration()
	settings.FailOnEmpty, reporter.Verbose, reporter.NoColor = true, true, true
	if !ginkgo.RunSpecs(noTest{}, s.name, settings, reporter) {
		return fmt.Errorf("spec %s failed; see %s", s.name, folder.Log(s.name))
	}
	return nil
}

// noTest replaces the testing.T that Ginkgo expects.
type noTest struct{}

// Fail does nothing, because RunSpecs also returns the result.
func (noTest) Fail() {}

func e2eConfig() *clusterctl.E2EConfig {
	intervals := map[string][]string{"default/check-machines-stable": {"10s", "1s"}}
	for _, name := range []string{
		"cluster", "control-plane", "worker-nodes", "delete-cluster", "deployment-available",
		"machines", "machine-provisioned", "machine-deleted", "machine-remediation", "machine-upgrade",
	} {
		// The limit only ends a spec that hangs. A slow computer must not fail a spec.
		intervals["default/wait-"+name] = []string{"15m", "2s"}
	}
	return &clusterctl.E2EConfig{Variables: map[string]string{e2e.KubernetesVersion: version}, Intervals: intervals}
}
