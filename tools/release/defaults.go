package main

import (
	"fmt"
	"io"
	"os"
	"regexp"

	"github.com/drone/envsubst/v2"
)

var withoutDefault = regexp.MustCompile(`(?:^|[^$])(\$\{\s*\w+\s*\})`)

// printDefaults gives the text that clusterctl gives when no variable is set: the library is that of clusterctl.
func printDefaults() error {
	text, err := io.ReadAll(os.Stdin)
	if err != nil {
		return err
	}
	if match := withoutDefault.FindSubmatch(text); match != nil {
		return fmt.Errorf("the variable %s has no default", match[1])
	}
	plain, err := envsubst.Eval(string(text), func(string) string { return "" })
	if err != nil {
		return fmt.Errorf("failed to replace variables: %w", err)
	}
	_, err = fmt.Print(plain)
	return err
}
