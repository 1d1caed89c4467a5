package catalog

import (
	"slices"
	"strings"

	"github.com/drover-project/drover/lab/internal/qualify"
)

// What checks run and read. Go says which code belongs to a binary, and a lab gets only what its inputs provide.
var (
	toolchain = qualify.Input{Name: "Go", Product: true, Toolchain: true}
	build     = qualify.Input{Name: "Makefile and scripts", Files: []string{"Makefile", "scripts"}}

	manager = qualify.Input{Name: "manager", Product: true, Packages: []string{"./cmd/drover"}, Provides: []string{"bin/drover"}}
	plugin  = qualify.Input{Name: "plugin", Product: true, Packages: []string{"./cmd/kubectl-drover"}, Provides: []string{"bin/kubectl-drover"}}
	// replay compares decision traces with the model, in labs that have no plugin.
	replay    = qualify.Input{Name: "replay", Product: true, Packages: []string{"./test/replay"}, Provides: []string{"bin/replay"}}
	manifests = qualify.Input{
		Name: "manifests", Product: true, Files: qualify.ManifestPaths, Provides: []string{"bin/dist", "bin/repository", "templates"},
	}

	// The files of modules stand for the binaries of other projects.
	lab = qualify.Input{
		Name: "lab", Module: "lab", Packages: []string{"./cmd/lab", "./cmd/kube"},
		Files: []string{"lab/go.mod", "lab/api/crds", "lab/providers", "tools", ":!tools/lint", ":!tools/vuln"},
		Provides: []string{
			"bin/lab", "bin/kube", "bin/capi-core", "bin/clusterctl", "bin/versitygw", "bin/capm3", "bin/providers",
		},
	}
	specs   = qualify.Input{Name: "conformance", Module: "lab", Packages: []string{"./conformance"}, Provides: []string{"bin/conformance"}}
	samples = file("lab/samples")

	// A suite can read any file of the checkout, so it has one or both of these.
	source        = qualify.Input{Name: "source", Files: []string{".", ":!docs", ":!*.md"}}
	documentation = qualify.Input{Name: "documentation", Files: []string{"docs", "*.md"}}
)

// OftenChanged returns the inputs for whose change the command prints an estimate.
func OftenChanged() []qualify.Input { return []qualify.Input{manager, plugin} }

// Checkout is a check whose inputs change with each edit.
func Checkout() qualify.Check { return qualify.Check{Inputs: []qualify.Input{source, documentation}} }

// file returns a file or a directory of the checkout.
func file(path string) qualify.Input {
	return qualify.Input{Name: path, Files: []string{path}, Provides: []string{path}}
}

// ofTests returns the inputs of a check that runs only some packages, or their tests.
func ofTests(packages ...string) []qualify.Input {
	name := strings.ReplaceAll(strings.Join(packages, ", "), "./", "")
	return []qualify.Input{toolchain, build, {Name: name, Product: true, Packages: packages, Tests: true}}
}

// ofLab returns the inputs of a check that starts a lab.
func ofLab(more ...qualify.Input) []qualify.Input {
	return slices.Concat([]qualify.Input{toolchain, build, manager, manifests, lab}, more)
}

// ofSuite returns the inputs of a check that runs in the checkout.
func ofSuite(more ...qualify.Input) []qualify.Input {
	return slices.Concat([]qualify.Input{toolchain, manager, plugin, manifests, source}, more)
}
