package bootstrap

import (
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/drover-project/drover/internal/input/etcdarg"
	"github.com/drover-project/drover/internal/input/extra"
	"github.com/drover-project/drover/internal/render"
)

// unsupported reports a setting that a release does not have. The version of a worker is in its MachineDeployment, so the
// result for an unknown version is a warning.
func (v value) unsupported(part, why string) {
	if v.machine.version.IsZero() {
		v.warn(part, "%s before you use that version", why)
		return
	}
	v.refuse(part, "%s", why)
}

func unsupportedInFiles(v value, machine *render.Input) {
	at := func(f render.Finding) value {
		file := v.child(f.Field)
		file.shown = field.OmitValueType{}
		return file
	}
	fatal, ignored := render.UnsupportedInFiles(*machine)
	for _, f := range fatal {
		at(f).unsupported("", f.Text)
	}
	for _, f := range ignored {
		at(f).warn("", "%s", f.Text)
	}
}

// etcdOf returns the settings that etcd receives from the fields of a server.
func etcdOf(machine *render.Input) etcdarg.Config {
	var arguments []string
	if custom := machine.Server.Etcd.CustomConfig; custom != nil {
		arguments = append(arguments, custom.ExtraArgs...)
	}
	arguments = append(arguments, extra.Items(machine.Config.AgentConfig.ExtraConfig["etcd-arg+"].Raw)...)
	for i := range arguments {
		arguments[i] = mask(arguments[i])
	}
	return etcdarg.New(arguments, render.EtcdMinor(machine.Version, &machine.Server))
}

// etcdArgument validates name=value. RKE2 skips other items, and etcd ignores unknown names.
func etcdArgument(v value) {
	v.shown = field.OmitValueType{}
	etcd := v.machine.etcd
	flag, text, ok := strings.Cut(v.text, "=")
	switch fatal, gone := etcd.Fatal(v.text), etcd.Removed(v.text); {
	case !ok || !flagName.MatchString(strings.TrimLeft(flag, "-")):
		v.warn(flag, "has no effect: use name=value, also for true and false")
	case fatal != "":
		v.refuse(text, "%s", fatal)
	case gone != "":
		v.warn(flag, "%s. No upgrade in place starts with the argument", gone)
	case !etcd.Knows(v.text):
		v.warn(flag, "has no effect, because the configuration file of this version of etcd has no key %q", strings.TrimLeft(flag, "-"))
	}
}
