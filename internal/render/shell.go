package render

import (
	"errors"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// The parser is recursive, so these limits bound its stack. Larger scripts run, but are not analysed.
const (
	maxParsedBytes    = 128 << 10
	maxParsedBrackets = 4096
)

func fitsParser(text string) bool {
	return len(text) <= maxParsedBytes && strings.Count(text, "(")+strings.Count(text, "{")+strings.Count(text, "[") <= maxParsedBrackets
}

// parseShell parses a script for bash, or else for a POSIX shell. The error is the one for bash.
func parseShell(text string) (*syntax.File, error) {
	// For a shell, a carriage return is an ordinary character. The parser would take it for a blank.
	text = strings.ReplaceAll(text, "\r", "^")
	file, err := syntax.NewParser(syntax.Variant(syntax.LangBash)).Parse(strings.NewReader(text), "")
	if err == nil {
		return file, checkHereDocuments(file)
	}
	if file, posixErr := syntax.NewParser(syntax.Variant(syntax.LangPOSIX)).Parse(strings.NewReader(text), ""); posixErr == nil {
		return file, checkHereDocuments(file)
	}
	return nil, err
}

// checkHereDocuments refuses a here-document without an end. The parser accepts it, as shells do, but all further lines
// of the bootstrap script would become its text.
func checkHereDocuments(file *syntax.File) error {
	for node := range syntax.Preorder(file) {
		r, ok := node.(*syntax.Redirect)
		isHereDocument := ok && (r.Op == syntax.Hdoc || r.Op == syntax.DashHdoc)
		if isHereDocument && !r.ClosePos.IsValid() {
			return syntax.ParseError{Pos: r.Pos(), Text: "here-document without an end"}
		}
	}
	return nil
}

// errorOffset returns the offset of an error of parseShell.
func errorOffset(err error) int {
	if invalid, ok := errors.AsType[syntax.ParseError](err); ok {
		return int(invalid.Pos.Offset())
	}
	if foreign, ok := errors.AsType[syntax.LangError](err); ok {
		return int(foreign.Pos.Offset())
	}
	return 0
}

// firstCommandEnd returns the offset at which the first simple command or test of a statement ends.
func firstCommandEnd(statement *syntax.Stmt) uint {
	end := statement.Pos().Offset()
	found := false
	syntax.Walk(statement, func(node syntax.Node) bool {
		switch node.(type) {
		case *syntax.FuncDecl:
			found = true
		case *syntax.CallExpr, *syntax.TestClause, *syntax.ArithmCmd, *syntax.DeclClause:
			if !found {
				end = max(end, node.End().Offset())
				found = true
			}
		}
		return !found
	})
	return end
}

// hasBareReturn reports whether a script may contain a carriage return outside of quotes and here-documents.
func hasBareReturn(text string) bool {
	if !strings.Contains(text, "\r") {
		return false
	}
	if !fitsParser(text) {
		return true
	}
	file, err := parseShell(text)
	if err != nil {
		return true
	}
	bare := []byte(text)
	hide := func(node syntax.Node) {
		end := min(node.End().Offset(), uint(len(bare)))
		clear(bare[min(node.Pos().Offset(), end):end])
	}
	syntax.Walk(file, func(node syntax.Node) bool {
		switch node := node.(type) {
		case *syntax.SglQuoted, *syntax.DblQuoted:
			hide(node)
		case *syntax.Redirect:
			if node.Hdoc != nil {
				hide(node.Hdoc)
			}
		}
		return true
	})
	return strings.Contains(string(bare), "\r")
}
