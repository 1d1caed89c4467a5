// Command release does the steps of scripts/release.sh that need a library: names of images, the image itself, the
// registry, variables of clusterctl, the Helm chart and the manifest for krew. No container runtime is needed.
package main

import (
	"errors"
	"fmt"
	"os"
)

const usage = `usage:
  release name IMAGE VERSION                 check both, and print the full name of the image
  release defaults                           copy standard input, with each variable replaced by its default
  release chart VERSION SOURCE OUT FILE…     write the Helm chart from the folder SOURCE and the manifests
  release image NAME VERSION EPOCH OUT DIR…  write an OCI layout; each DIR is named OS_ARCH and holds the files of an image
  release access NAME                        check that the registry accepts a push
  release push NAME LAYOUT                   push the image, and print the name with the digest
  release krew VERSION ARCHIVE…              print the manifest for krew`

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) == 0 {
		return errors.New(usage)
	}
	switch command, args := args[0], args[1:]; {
	case command == "name" && len(args) == 2:
		return printName(args[0], args[1])
	case command == "defaults" && len(args) == 0:
		return printDefaults()
	case command == "chart" && len(args) > 3:
		return writeChart(args[0], args[1], args[2], args[3:])
	case command == "image" && len(args) > 4:
		return writeImage(args[0], args[1], args[2], args[3], args[4:])
	case command == "access" && len(args) == 1:
		return checkAccess(args[0])
	case command == "push" && len(args) == 2:
		return push(args[0], args[1])
	case command == "krew" && len(args) > 1:
		return printKrew(args[0], args[1:])
	}
	return errors.New(usage)
}
