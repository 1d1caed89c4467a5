package qualify

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"go/scanner"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// listedPackage is a part of the output of `go list`.
type listedPackage struct {
	ImportPath, Dir, DefaultGODEBUG string
	Standard, DepOnly               bool
	Module                          *listedModule

	GoFiles, SFiles, HFiles, SysoFiles, EmbedFiles []string
}

type listedModule struct {
	Path, Version, GoVersion string
	Replace                  *listedModule
}

const listedFields = "-json=ImportPath,Dir,DefaultGODEBUG,Standard,DepOnly,Module,GoFiles,SFiles,HFiles,SysoFiles,EmbedFiles"

// addCode adds all that Go compiles into the packages of an input. It returns the paths that their tests may read.
func (p parts) addCode(ctx context.Context, i Input) (data []string, err error) {
	if len(i.Packages) == 0 {
		return nil, nil
	}
	root, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	list, err := goCommand(ctx, i.Module, slices.Concat([]string{"list", "-deps", fmt.Sprint("-test=", i.Tests), listedFields}, i.Packages)...)
	if err != nil {
		return nil, err
	}
	for decoder := json.NewDecoder(bytes.NewReader(list)); decoder.More(); {
		var listed listedPackage
		if err := decoder.Decode(&listed); err != nil {
			return nil, err
		}
		if listed.Standard || strings.HasSuffix(listed.ImportPath, ".test") {
			continue // these come with Go
		}
		dir, err := filepath.Rel(root, listed.Dir)
		if err == nil {
			err = p.addPackage(listed, dir)
		}
		if err != nil {
			return nil, err
		}
		if i.Tests && !listed.DepOnly {
			paths, err := dataOf(dir, listed.GoFiles)
			if err != nil {
				return nil, err
			}
			data = append(data, paths...)
		}
	}
	return data, nil
}

// addPackage adds the version of a published package, and the files of any other.
func (p parts) addPackage(listed listedPackage, dir string) error {
	module := listed.Module
	if module.Replace != nil {
		module = module.Replace
	}
	if module.Version != "" {
		p["module "+listed.Module.Path] = module.Path + "@" + module.Version
		return nil
	}
	p["module "+listed.Module.Path] = "go " + listed.Module.GoVersion
	if listed.DefaultGODEBUG != "" {
		p[dir+" GODEBUG"] = listed.DefaultGODEBUG
	}
	for _, name := range slices.Concat(listed.GoFiles, listed.SFiles, listed.HFiles, listed.SysoFiles, listed.EmbedFiles) {
		file := filepath.Join(dir, name)
		content, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		if slices.Contains(listed.GoFiles, name) && !slices.Contains(listed.EmbedFiles, name) {
			content = tokens(content)
		}
		p[file] = fmt.Sprintf("%x", sha256.Sum256(content))
	}
	return nil
}

// tokens returns what the compiler reads of Go source. Comments and layout change only the line numbers in a binary.
func tokens(source []byte) []byte {
	var s scanner.Scanner
	var out []byte
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, scanner.ScanComments)
	for {
		_, kind, text := s.Scan()
		switch {
		case kind == token.EOF:
			return out
		case kind == token.COMMENT && !strings.HasPrefix(text, "//go:"):
		default:
			out = fmt.Appendf(out, "%s %d %s\n", kind, len(text), text)
		}
	}
}

// outside matches a string with a path that leaves the directory of a test.
var outside = regexp.MustCompile(`"(\.\./[\w./-]*)"`)

// dataOf returns the directory testdata of a package, and the paths outside of the package that its tests name.
func dataOf(dir string, files []string) ([]string, error) {
	paths := []string{filepath.Join(dir, "testdata")}
	for _, name := range files {
		source, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return nil, err
		}
		for _, match := range outside.FindAllSubmatch(source, -1) {
			if path := filepath.Join(dir, string(match[1])); filepath.IsLocal(path) {
				paths = append(paths, path)
			}
		}
	}
	return paths, nil
}

// goCommand runs Go in a directory, "" for the current one, and returns its output.
func goCommand(ctx context.Context, dir string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	var stderr bytes.Buffer
	cmd.Dir, cmd.Stderr = dir, &stderr
	cmd.Env = append(cmd.Environ(), "CGO_ENABLED=0")
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("failed to run go %s: %w", args[0], errors.Join(err, errors.New(stderr.String())))
	}
	return out, nil
}
