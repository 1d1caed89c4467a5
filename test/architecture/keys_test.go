package architecture

import (
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

var (
	// keyName matches the names of constants such as PausedAnnotation.
	keyName = regexp.MustCompile(`Annotation|Label|Finalizer`)
	// keyText matches texts such as cluster.x-k8s.io/paused, and apiVersion the texts that only look alike.
	keyText    = regexp.MustCompile(`^[a-z0-9.-]+\.io/[\w.-]+$`)
	apiVersion = regexp.MustCompile(`/v\d\w*$`)
)

// notMetadata look like keys that Drover reads or writes, with the reason why they are none.
var notMetadata = map[string]string{
	"etcd.k3s.cattle.io/s3-config-secret": "a type of Secrets",
	"node-role.kubernetes.io/master":      "a taint that admission refuses",
	"kubernetes.io/hostname":              "part of a warning",
	"ground":                              "a label of a metric",
}

// TestPageListsEveryKey finds annotations, labels, hooks and finalizers in the product: as
// texts, as constants, and as constants of other modules.
func TestPageListsEveryKey(t *testing.T) {
	const page = "docs/reference/annotations.md"
	text, err := os.ReadFile(filepath.Join("..", "..", page))
	if err != nil {
		t.Fatal(err)
	}
	keys := keyFinder{t: t, found: map[string]string{}, imported: map[string]map[string]string{}}
	for _, folder := range []string{"api", "cmd", "internal"} {
		err := filepath.WalkDir(filepath.Join("..", "..", folder), func(file string, _ fs.DirEntry, err error) error {
			if err == nil && strings.HasSuffix(file, ".go") && !strings.HasSuffix(file, "_test.go") {
				keys.search(file)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	// Only one of the three ways finds each of these keys.
	for _, key := range []string{"node-role.kubernetes.io/master", "component", "cluster.x-k8s.io/delete-machine"} {
		if keys.found[key] == "" {
			t.Errorf("the search misses %s", key)
		}
	}
	for key, file := range keys.found {
		if notMetadata[key] == "" && !strings.Contains(string(text), "`"+key+"`") {
			t.Errorf(`%s uses %s, which %s lacks: end the comment of the constant with "Set by … on: ….", `+
				"or add the key of another project to test/reference/annotations.md.tmpl", file, key, page)
		}
	}
}

type keyFinder struct {
	t *testing.T
	// found maps each key to a file that uses the key.
	found map[string]string
	// imported contains the keys of other modules' packages, by import path and name.
	imported map[string]map[string]string
}

func (k keyFinder) search(name string) {
	file := k.parse(name)
	for _, key := range keyConstants(file) {
		k.found[key] = name
	}
	imports := map[string]string{}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ImportSpec:
			imported := stringOf(n.Path)
			if n.Name != nil {
				imports[n.Name.Name] = imported
			} else {
				imports[path.Base(imported)] = imported
			}
			return false
		case *ast.BasicLit:
			if key := stringOf(n); keyText.MatchString(key) && !apiVersion.MatchString(key) {
				k.found[key] = name
			}
		case *ast.SelectorExpr:
			pkg, ok := n.X.(*ast.Ident)
			if ok && keyName.MatchString(n.Sel.Name) && strings.Contains(imports[pkg.Name], "k8s.io/") {
				if key := k.keysOf(imports[pkg.Name])[n.Sel.Name]; key != "" {
					k.found[key] = name
				}
			}
		}
		return true
	})
}

// keysOf reads the source of a package, which is much faster than a type check.
func (k keyFinder) keysOf(importPath string) map[string]string {
	if k.imported[importPath] == nil {
		pkg, err := build.Import(importPath, ".", 0)
		if err != nil {
			k.t.Fatal(err)
		}
		k.imported[importPath] = map[string]string{}
		for _, file := range pkg.GoFiles {
			maps.Copy(k.imported[importPath], keyConstants(k.parse(filepath.Join(pkg.Dir, file))))
		}
	}
	return k.imported[importPath]
}

func (k keyFinder) parse(name string) *ast.File {
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
	if err != nil {
		k.t.Fatal(err)
	}
	return file
}

// keyConstants returns the texts that a file declares with the name of a key, by name.
func keyConstants(file *ast.File) map[string]string {
	out := map[string]string{}
	ast.Inspect(file, func(n ast.Node) bool {
		if spec, ok := n.(*ast.ValueSpec); ok && len(spec.Values) == 1 && keyName.MatchString(spec.Names[0].Name) {
			if key := stringOf(spec.Values[0]); key != "" && !strings.Contains(key, " ") {
				out[spec.Names[0].Name] = key
			}
		}
		return true
	})
	return out
}

// stringOf returns the value of a string literal, and "" for other expressions.
func stringOf(e ast.Expr) string {
	literal, ok := e.(*ast.BasicLit)
	if !ok || literal.Kind != token.STRING {
		return ""
	}
	text, _ := strconv.Unquote(literal.Value) // the parser has checked the literal
	return text
}
