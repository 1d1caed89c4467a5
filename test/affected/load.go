package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// listed is a package in the output of `go list`.
type listed struct {
	ImportPath, Dir                    string
	Imports, TestImports, XTestImports []string
	EmbedFiles                         []string
	GoFiles, TestGoFiles, XTestGoFiles []string
}

// repositoryPath begins the import path of each package of the repository.
const repositoryPath = "github.com/drover-project/drover/"

// buildTags are those of .golangci.yaml.
const buildTags = "chart,history,host,recipes,release,ui"

// load returns the packages of the modules in these directories, sorted by directory.
func load(ctx context.Context, modules ...string) ([]*goPackage, error) {
	g := graph{sources: map[string]listed{}, packages: map[string]*goPackage{}}
	for _, module := range modules {
		if err := g.addModule(ctx, module); err != nil {
			return nil, fmt.Errorf("failed to list the packages in %s: %w", module, err)
		}
	}
	for importPath, p := range g.packages {
		source := g.sources[importPath]
		p.imports = g.reach(source.Imports)
		p.testImports = g.reach(slices.Concat(source.Imports, source.TestImports, source.XTestImports))
	}
	if err := g.addNames(); err != nil {
		return nil, err
	}
	return slices.SortedFunc(maps.Values(g.packages), func(a, b *goPackage) int { return strings.Compare(a.directory, b.directory) }), nil
}

// graph has the packages by their import paths.
type graph struct {
	sources  map[string]listed
	packages map[string]*goPackage
}

func (g graph) addModule(ctx context.Context, module string) error {
	root, err := os.Getwd()
	if err != nil {
		return err
	}
	list := exec.CommandContext(ctx, "go", "-C", module, "list", "-e", "-tags", buildTags,
		"-json=ImportPath,Dir,Imports,TestImports,XTestImports,EmbedFiles,GoFiles,TestGoFiles,XTestGoFiles", "./...")
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		return err
	}
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		var source listed
		if err := decoder.Decode(&source); err != nil {
			return err
		}
		directory, err := filepath.Rel(root, source.Dir)
		if err != nil {
			return err
		}
		p := &goPackage{directory: directory, module: module, hasTests: len(source.TestGoFiles)+len(source.XTestGoFiles) > 0}
		for _, file := range source.EmbedFiles {
			p.embedded = append(p.embedded, path.Join(directory, file))
		}
		g.sources[source.ImportPath], g.packages[source.ImportPath] = source, p
	}
	return nil
}

// reach returns the packages of the repository among the imports, and all that these import.
func (g graph) reach(imports []string) []*goPackage {
	var found []*goPackage
	for queue := slices.Clone(imports); len(queue) > 0; queue = queue[1:] {
		p := g.packages[queue[0]]
		directory, isOwn := strings.CutPrefix(queue[0], repositoryPath)
		switch {
		case p == nil && isOwn: // deleted or renamed, so that its importers no longer compile
			found = append(found, &goPackage{directory: directory})
		case p != nil && !slices.Contains(found, p):
			found = append(found, p)
			queue = append(queue, g.sources[queue[0]].Imports...)
		}
	}
	return found
}

// addNames finds the paths that the tests of each package name, and those of the packages in test that they import.
func (g graph) addNames() error {
	ofSupport := map[*goPackage][]string{}
	for importPath, p := range g.packages {
		source := g.sources[importPath]
		var err error
		if p.named, err = pathsIn(p.directory, slices.Concat(source.TestGoFiles, source.XTestGoFiles)); err != nil {
			return err
		}
		if !isBelow(p.directory, "test") {
			continue
		}
		if ofSupport[p], err = pathsIn(p.directory, source.GoFiles); err != nil {
			return err
		}
	}
	for _, p := range g.packages {
		p.named = append(p.named, ofSupport[p]...)
		for _, imported := range p.testImports {
			p.named = append(p.named, ofSupport[imported]...)
		}
		for _, program := range g.packages {
			isNamed := slices.Contains(p.named, program.directory) || slices.Contains(p.named, path.Dir(program.directory))
			if isBelow(program.directory, "cmd") && isNamed {
				p.builds = append(p.builds, program)
			}
		}
	}
	return nil
}
