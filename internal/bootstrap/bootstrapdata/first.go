package bootstrapdata

import (
	"context"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/version"
)

// FirstServerSettings returns the settings of the server that is to start a new cluster, with those of the Cluster. The
// result has no tokens and certificates, and can't be rendered. A referenced file that can't be read stays unknown: the
// bootstrap controller reports the reference.
func (r *Renderer) FirstServerSettings(ctx context.Context, s *scope.Scope) render.Input {
	cp := s.ControlPlane
	release, _ := version.Parse(cp.Spec.Version) // The observer reports the error.
	in := render.Input{
		Role: render.FirstServer, Version: release, Config: cp.Spec.RKE2ConfigSpec, Server: desired.ServerConfig(cp, cp.Spec.ServerConfig),
		Cluster: networkSettings(s.Cluster), Contents: render.Contents{Files: map[int][]byte{}},
	}
	resolver := resolver{reader: r.Reader, namespace: cp.Namespace, crossNamespace: r.CrossNamespaceReferences}
	for i := range in.Config.Files {
		alone := render.Input{Config: bootstrapv1.RKE2ConfigSpec{Files: in.Config.Files[i : i+1]}}
		var read render.Contents
		if resolver.files(ctx, &alone, &read) == nil && read.Files[0] != nil {
			in.Contents.Files[i] = read.Files[0]
		}
	}
	return in
}

// DataDir returns the directory of RKE2's state on the host of a server's Machine, empty if the directory is unknown.
func DataDir(s *scope.Scope, machine string) string {
	config := s.Configs[machine]
	if config == nil {
		return ""
	}
	return render.DataDir(config.Spec)
}
