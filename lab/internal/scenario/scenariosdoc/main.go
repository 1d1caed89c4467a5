// Command scenariosdoc writes docs/reference/scenarios.md: every scenario of the lab, with what it needs and does.
package main

import (
	"fmt"
	"os"

	"github.com/drover-project/drover/lab/internal/scenario"
)

func main() {
	if _, err := os.Stdout.WriteString(scenario.Page()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
