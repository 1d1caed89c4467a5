package qualify

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
)

// Input is something that checks run or read. A result belongs to the digests of the inputs of its check.
type Input struct {
	// Name identifies the input among those of all checks.
	Name string
	// Product is true for a part of Drover. Its tests, and the directory test, are no such part.
	Product bool
	// Toolchain stands for the version and the settings of Go.
	Toolchain bool
	// Packages stand for all that Go compiles into them. They are relative to the directory Module.
	Packages []string
	Module   string
	// Tests adds the tests of the Packages, with their imports and their data.
	Tests bool
	// Files are pathspecs of git.
	Files []string
	// Provides are the files and directories that a Confined check gets for this input.
	Provides []string
}

// Digest identifies the content of an input, or of all inputs of a check.
type Digest struct {
	// All changes with each part. A pass belongs to it.
	All string
	// Product changes only with the parts of Drover, and is empty without any. A failure belongs to it.
	Product string
}

// Digests has the digest of each input, by its name.
type Digests map[string]Digest

// Measure returns the digests of the inputs of some checks, in the current directory.
func Measure(ctx context.Context, checks ...Check) (Digests, error) {
	digests := Digests{}
	for _, c := range checks {
		for _, input := range c.Inputs {
			if _, known := digests[input.Name]; known {
				continue
			}
			parts, err := input.read(ctx)
			if err != nil {
				return nil, fmt.Errorf("failed to read the input %q of %s: %w", input.Name, c.Name, err)
			}
			digests[input.Name] = input.digest(parts)
		}
	}
	return digests, nil
}

// Of returns the digest of all inputs of a check.
func (d Digests) Of(c Check) Digest {
	all, product := parts{}, parts{}
	for _, input := range c.Inputs {
		all[input.Name] = d[input.Name].All
		if input.Product {
			product[input.Name] = d[input.Name].Product
		}
	}
	return Digest{All: all.digest(), Product: product.digest()}
}

// parts has a digest or a version for each file, module or setting.
type parts map[string]string

// digestLength is in hexadecimal digits.
const digestLength = 24

func (p parts) digest() string {
	sum := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(p)) {
		_, _ = fmt.Fprintf(sum, "%q %q\n", name, p[name])
	}
	return fmt.Sprintf("%x", sum.Sum(nil))[:digestLength]
}

func (i Input) digest(p parts) Digest {
	d := Digest{All: p.digest()}
	if i.Product {
		maps.DeleteFunc(p, func(name, _ string) bool { return servesTests(name) })
		d.Product = p.digest()
	}
	return d
}

// testData begins the name of a part that a test reads.
const testData = "data "

func servesTests(name string) bool {
	return strings.HasPrefix(name, testData) || strings.HasPrefix(name, "test/") || strings.HasSuffix(name, "_test.go")
}

func (i Input) read(ctx context.Context) (parts, error) {
	p := parts{}
	if i.Toolchain {
		settings, err := goCommand(ctx, "", "env", "GOVERSION", "GOOS", "GOARCH", "GOAMD64", "GOARM64", "GOEXPERIMENT", "GOFIPS140")
		if err != nil {
			return nil, err
		}
		p["go env"] = string(settings)
	}
	data, err := p.addCode(ctx, i)
	if err != nil {
		return nil, err
	}
	return p, errors.Join(p.addFiles(ctx, "", i.Files), p.addFiles(ctx, testData, data))
}

// addFiles adds the files that git tracks or would add, except what a run writes itself.
func (p parts) addFiles(ctx context.Context, prefix string, pathspecs []string) error {
	if len(pathspecs) == 0 {
		return nil
	}
	files, err := listFiles(ctx, slices.Concat(pathspecs, []string{":!" + ResultFile + "*", ":!" + pageFile + "*", ":!" + readmeFile + ".new"}))
	if err != nil {
		return err
	}
	for _, file := range files {
		info, err := os.Stat(file)
		if errors.Is(err, os.ErrNotExist) {
			continue // the deletion is not committed yet
		}
		if err != nil {
			return err
		}
		content, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		if file == readmeFile {
			content = inReadme.ReplaceAll(content, nil)
		}
		p[prefix+file] = fmt.Sprintf("%x %t", sha256.Sum256(content), info.Mode()&0o100 != 0)
	}
	return nil
}
