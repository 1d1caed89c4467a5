package bootstrap

import (
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/drover-project/drover/internal/input/conflict"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// Conflicts refuses the settings with which a server can't start, although each value is valid. render.Check warns
// about the other conflicts.
func Conflicts(path *field.Path, machine *render.Input, template bool) finding.List {
	var l finding.List
	for _, f := range render.FatalConflicts(*machine) {
		at := path.Child(f.Field)
		if conflict.IsOfCluster(f.Field) {
			at = field.NewPath(f.Field)
		}
		l.Refuse(field.Invalid(at, field.OmitValueType{}, f.Text))
	}
	if template {
		return l.Soften(finding.InTemplate)
	}
	return l
}

// registriesInFile applies the rules of privateRegistriesConfig to a registries.yaml in files.
func registriesInFile(l *finding.List, path *field.Path, machine *render.Input) {
	read := render.RegistriesInFile(*machine)
	for _, name := range sorted(read.Mirrors) {
		at := path.Child(read.Field, "mirrors").Key(name)
		registryName(l, at, name)
		for i, endpoint := range read.Mirrors[name].Endpoints {
			mirrorEndpoint(l, at.Child("endpoint").Index(i), endpoint)
		}
	}
	for _, name := range sorted(read.Configs) {
		registryName(l, path.Child(read.Field, "configs").Key(name), name)
	}
}
