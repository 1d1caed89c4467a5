package main

import (
	"path"
	"slices"
	"strings"
)

// readEverything are the suites that walk the whole repository.
var readEverything = []string{"test/architecture", "test/manual", "test/reference"}

// goPackage is a package of the repository. All paths are relative to the root of the repository.
type goPackage struct {
	directory, module string
	hasTests          bool
	// embedded are the files that the package itself embeds.
	embedded []string
	// imports are the packages of the repository that the package imports, also indirectly. testImports adds those of
	// its tests.
	imports, testImports []*goPackage
	// named are the paths in the strings of the code that serves tests: pages, manifests, scripts and programs.
	named []string
	// builds are the programs that the tests name.
	builds []*goPackage
}

// isMadeOf reports whether a file is part of the package, without its tests and imports. The file may be deleted.
func (p *goPackage) isMadeOf(file string) bool {
	switch path.Base(file) {
	case "go.mod", "go.sum", "go.work":
		return path.Dir(file) == p.module
	}
	isCode := path.Ext(file) == ".go" && !strings.HasSuffix(file, "_test.go")
	return (isCode && path.Dir(file) == p.directory) || slices.Contains(p.embedded, file)
}

// compiles reports whether the compiler reads a file for the package or its tests.
func (p *goPackage) compiles(file string) bool {
	isOwnCode := path.Ext(file) == ".go" && path.Dir(file) == p.directory
	return isOwnCode || p.isMadeOf(file) || anyIsMadeOf(p.testImports, file)
}

func (p *goPackage) compilesAny(files []string) bool {
	return slices.Contains(files, ".golangci.yaml") || slices.ContainsFunc(files, p.compiles)
}

// reads reports whether the tests of the package name a file, or a program that is made of the file.
func (p *goPackage) reads(file string) bool {
	if isBelow(file, p.directory) && path.Ext(file) != ".go" {
		return true
	}
	for _, program := range p.builds {
		if program.isMadeOf(file) || anyIsMadeOf(program.imports, file) {
			return true
		}
	}
	return slices.ContainsFunc(p.named, func(name string) bool { return names(name, file) })
}

func (p *goPackage) testsAny(files []string) bool {
	return slices.ContainsFunc(files, func(file string) bool {
		return slices.Contains(readEverything, p.directory) || p.compiles(file) || p.reads(file)
	})
}

func anyIsMadeOf(packages []*goPackage, file string) bool {
	return slices.ContainsFunc(packages, func(p *goPackage) bool { return p.isMadeOf(file) })
}

// names reports whether a path in a test stands for a file. The path may be a directory, a pattern, or the end of a path.
func names(name, file string) bool {
	matches, _ := path.Match(name, file)
	return matches || isBelow(file, name) || strings.HasSuffix(file, "/"+name)
}

func isBelow(file, directory string) bool { return strings.HasPrefix(file, directory+"/") }
