package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"strconv"
	"strings"
)

// pathsIn returns the strings in Go files that look like paths, relative to the root of the repository. A string that
// begins with ".." starts in the directory of the files. For other strings the start is unknown.
func pathsIn(directory string, files []string) ([]string, error) {
	var found []string
	add := func(text string) {
		if strings.HasPrefix(text, "../") {
			found = append(found, path.Join(directory, text))
		}
		name := strings.TrimPrefix(path.Join("/", text), "/")
		// Another string names the directory for a pattern such as *.md, and the page in docs.
		if strings.HasPrefix(name, "*") || name == "docs" {
			return
		}
		if strings.ContainsAny(text, "/.") || text == "Makefile" {
			found = append(found, name)
		}
	}
	for _, file := range files {
		parsed, err := parser.ParseFile(token.NewFileSet(), path.Join(directory, file), nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		for node := range ast.Preorder(parsed) {
			if call, isCall := node.(*ast.CallExpr); isCall && isJoin(call) {
				add(joined(call.Args))
			}
			add(textOf(node))
		}
	}
	return found, nil
}

func isJoin(call *ast.CallExpr) bool {
	function, isSelector := call.Fun.(*ast.SelectorExpr)
	return isSelector && function.Sel.Name == "Join"
}

// joined returns the first run of strings among the arguments of filepath.Join, as a directory.
func joined(arguments []ast.Expr) string {
	var joined string
	for _, argument := range arguments {
		if text := textOf(argument); text != "" {
			joined += text + "/"
		} else if joined != "" {
			break
		}
	}
	return joined
}

// textOf returns the value of a string literal, and is empty for other nodes.
func textOf(node ast.Node) string {
	literal, isLiteral := node.(*ast.BasicLit)
	if !isLiteral || literal.Kind != token.STRING {
		return ""
	}
	text, _ := strconv.Unquote(literal.Value)
	return text
}
