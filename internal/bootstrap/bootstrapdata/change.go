package bootstrapdata

import (
	"cmp"
	"context"
	"errors"
	"path"
	"reflect"
	"slices"
	"strings"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/version"
)

// Change returns what the host of a running Machine changes to get from one state to another. Only the objects that to
// references are read. The error is a *Wait for a fault of the spec or of a referenced object; any other error is a
// failed read.
func (r *Renderer) Change(ctx context.Context, t *Target, controlPlane *controlplanev1.RKE2ControlPlane,
	from, to desired.State) (hostchange.Change, error) {
	was, err := runningInput(t, controlPlane, from)
	if err != nil {
		return hostchange.Change{}, err
	}
	want, err := runningInput(t, controlPlane, to)
	if err != nil {
		return hostchange.Change{}, err
	}
	if t.IsServer() {
		addHosts(t, &was, &want, to.Endpoint)
	}
	if why := cmp.Or(render.Oversize(was), render.Oversize(want)); why != "" { // before their files are compared
		return hostchange.Change{}, WaitFor(bootstrapv1.DataSecretNotAvailableReason, "%s", why)
	}
	resolver := resolver{reader: r.Reader, namespace: t.Machine.Namespace, crossNamespace: r.CrossNamespaceReferences}
	if err := resolver.forgetLostFiles(ctx, &was, &want); err != nil {
		return hostchange.Change{}, err
	}
	if want.Contents, err = resolver.contents(ctx, &want, controlPlane); err != nil {
		return hostchange.Change{}, err
	}
	change, err := render.Change(was, want)
	if err != nil {
		return hostchange.Change{}, WaitFor(bootstrapv1.DataSecretNotAvailableReason, "%v", err).LookAgain()
	}
	change.Purpose = to.Restart.Purpose(false)
	change.RestoresOnFailure = t.IsServer() && desired.RestoresOnFailure(controlPlane) && change.Purpose == model.ForChange
	return r.withRestart(ctx, t, change, to.Restart)
}

// addHosts adds the hosts of the endpoint and of the registration to the desired names of a server, if its names
// change. The previous names do not get the hosts: a host leaves out an item that it lacks although both lists have it.
func addHosts(t *Target, was, want *render.Input, endpoint string) {
	want.Cluster.OnlyServerNames = true
	if endpoint == "" && slices.Equal(address.BareAll(was.Server.TLSSan), address.BareAll(want.Server.TLSSan)) {
		return
	}
	hosts := desired.RecordedEndpoints(t.Machine)
	if len(hosts) == 0 {
		hosts = []string{want.Cluster.EndpointHost}
	}
	want.Server.TLSSan = slices.Concat(want.Server.TLSSan, hosts, []string{endpoint, want.Cluster.RegistrationHost})
}

// runningInput returns the input of a running node. Tokens and the address to join at never change, and are omitted.
func runningInput(t *Target, controlPlane *controlplanev1.RKE2ControlPlane, state desired.State) (render.Input, error) {
	in := render.Input{
		Role: render.Worker, Shared: true, Config: *state.Config.DeepCopy(), ExtraPaths: controlPlane.Spec.Rollout.InPlace.ExtraPaths,
		Server:  desired.ServerConfig(controlPlane, controlPlane.Spec.ServerConfig),
		Cluster: clusterSettings(t, controlPlane, registration{Target: t, controlPlane: controlPlane}.wanted()),
	}
	if t.IsServer() {
		in.Role = render.JoiningServer
		in.Server = desired.ServerConfig(controlPlane, state.Server)
		in.Adopted = desired.IsAdopted(t.Machine)
	}
	var err error
	in.Version, err = version.Parse(state.Version)
	if err != nil && !t.IsServer() && state.Config.AgentConfig.AirGapped {
		// As in release: the image contains the release, which stays.
		in.Version, err = version.Parse(controlPlane.Spec.Version)
	}
	if err != nil {
		return in, WaitFor(bootstrapv1.DataSecretNotAvailableReason, "%s: %v", versionField(t, controlPlane), err)
	}
	return in, nil
}

// forgetLostFiles empties the unchanged files whose source can't be read, in both inputs. The host has these files, and
// the Secrets that Rancher Turtles adds belong to the first boot.
func (v *resolver) forgetLostFiles(ctx context.Context, was, want *render.Input) error {
	for i := range want.Config.Files {
		f := &want.Config.Files[i]
		previous := slices.IndexFunc(was.Config.Files, func(other bootstrapv1.File) bool { return reflect.DeepEqual(&other, f) })
		// The files in RKE2's own directory can affect the other settings.
		if previous < 0 || strings.HasPrefix(path.Clean("/"+f.Path), path.Dir(render.ScriptPath)+"/") {
			continue
		}
		alone := render.Input{Config: bootstrapv1.RKE2ConfigSpec{Files: []bootstrapv1.File{*f}}}
		var wait *Wait
		if err := v.files(ctx, &alone, &render.Contents{}); errors.As(err, &wait) {
			*f = bootstrapv1.File{Path: f.Path}
			was.Config.Files[previous] = *f
		} else if err != nil {
			return err
		}
	}
	return nil
}
