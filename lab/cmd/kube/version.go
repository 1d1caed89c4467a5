package main

import (
	"fmt"
	"strings"
	"sync/atomic"
	_ "unsafe" // for go:linkname

	"k8s.io/component-base/version"

	"github.com/drover-project/drover/lab/internal/ownrelease"
)

// versionVariable is the environment variable with the version to report.
const versionVariable = "LAB_VERSION"

// reportedVersion is what version.Get returns. Kubernetes lets a program set only versions of the release of its build.
//
//go:linkname reportedVersion k8s.io/component-base/version.dynamicGitVersion
var reportedVersion atomic.Value

// chooseVersion sets the version that the Kubernetes programs report. One program can therefore represent several
// builds of a release, such as v1.36.3+rke2r1 and v1.36.3+rke2r2. An empty text keeps the version of the build.
func chooseVersion(part, wanted string) error {
	if wanted == "" {
		return nil
	}
	if strings.HasPrefix(wanted, ownrelease.NextMinor+"+") {
		// The control plane derives its APIs and features from the version, and keeps the version of the build.
		if part == "kubelet" {
			reportedVersion.Store(wanted)
		}
		return nil
	}
	stamped := version.Get().GitVersion
	if err := version.SetDynamicVersion(wanted); err != nil {
		return fmt.Errorf("%s is %q, but this program holds Kubernetes %s: choose a version of that release, such as %s+rke2r1: %w",
			versionVariable, wanted, stamped, stamped, err)
	}
	return nil
}
