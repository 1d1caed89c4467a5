package controlplane

import (
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/release"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/webhook/admission/bootstrap"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// runningServer returns a server with the lowest release that a server runs, as far as the status shows.
func runningServer(cp *controlplanev1.RKE2ControlPlane) render.Input {
	server := render.ServerOf(&cp.Spec)
	if lowest, err := version.Parse(cp.Status.Version); err == nil {
		server.Version = lowest
	}
	return server
}

// OfRelease returns the part of Validate that is about what the release does to a cluster.
func OfRelease(stored, object *controlplanev1.RKE2ControlPlane) finding.List {
	after := render.ServerOf(&object.Spec)
	if after.Version.IsZero() {
		return finding.List{}
	}
	var before *render.Input
	if stored != nil && !hasNoServer(stored) {
		server := render.ServerOf(&stored.Spec)
		// During a rollout, a new version follows the one that still runs.
		if object.Spec.Version != stored.Spec.Version {
			server = runningServer(stored)
		}
		// changeOfVersion refuses a skipped minor version.
		if !server.Version.IsZero() && !version.SkipsMinor(server.Version, after.Version) {
			before = &server
		}
	}
	found := bootstrap.Release(specPath, before, &after)
	isNewVersion := stored == nil || stored.Spec.Version != object.Spec.Version
	if release.IsNewer(after.Version) && isNewVersion {
		found.Warn(specPath.Child("version"), "Drover knows what RKE2 changes only up to 1.%d: read the release notes of %s, or upgrade Drover",
			release.LastMinor, after.Version)
	}
	return found
}
