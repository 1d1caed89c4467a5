package main

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

func init() {
	if os.Getenv("DROVER_PRINT_SURFACE") == "" {
		return
	}
	var walk func(path string, c *cobra.Command)
	walk = func(path string, c *cobra.Command) {
		fmt.Println("command", path)
		c.InitDefaultVersionFlag()
		for _, flags := range []*pflag.FlagSet{c.LocalFlags(), c.InheritedFlags()} {
			flags.VisitAll(func(f *pflag.Flag) {
				fmt.Println("flag", path, "--"+f.Name)
				if f.Shorthand != "" {
					fmt.Println("flag", path, "-"+f.Shorthand)
				}
			})
		}
		for _, child := range c.Commands() {
			for _, name := range append([]string{child.Name()}, child.Aliases...) {
				walk(path+" "+name, child)
			}
		}
	}
	walk("kubectl drover", root())
	os.Exit(0)
}
