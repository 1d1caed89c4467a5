package qualify

import (
	"context"
	"crypto/sha256"
	"debug/buildinfo"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
)

const (
	managerFile = "bin/drover"
	pluginFile  = "bin/kubectl-drover"
)

// ManifestPaths are the manifests, and what packs and installs them, as pathspecs of git.
var ManifestPaths = []string{
	"config", "templates", "metadata.yaml", "scripts/install.sh", "scripts/migrate.sh", "scripts/release.sh", "tools/release",
	":!*.md", ":!*_test.go",
}

// Product identifies the files that a run has built, by digests of SHA-256.
type Product struct {
	Manager   string `json:"manager"`
	Plugin    string `json:"plugin"`
	Manifests string `json:"manifests"`
	// Go and Platform say how to get the same binaries again.
	Go       string `json:"go"`
	Platform string `json:"platform"`
}

// Identify returns the product that is built in the current directory.
func Identify(ctx context.Context) (Product, error) {
	var p Product
	var errs [3]error
	p.Manager, errs[0] = digestOf(managerFile)
	p.Plugin, errs[1] = digestOf(pluginFile)
	p.Manifests, errs[2] = digestOfManifests(ctx)
	info, err := buildinfo.ReadFile(managerFile)
	if err := errors.Join(err, errors.Join(errs[:]...)); err != nil {
		return Product{}, fmt.Errorf("failed to identify the product: %w", err)
	}
	settings := map[string]string{}
	for _, s := range info.Settings {
		settings[s.Key] = s.Value
	}
	p.Go, p.Platform = strings.TrimPrefix(info.GoVersion, "go"), settings["GOOS"]+"/"+settings["GOARCH"]
	return p, nil
}

// Commit returns the commit of the current directory, or "" if anything but documentation has changes.
func Commit(ctx context.Context) (string, error) {
	changes, err := git(ctx, "status", "--porcelain", "--", ":!docs", ":!*.md")
	if err != nil || changes != "" {
		return "", err
	}
	return git(ctx, "rev-parse", "--short=8", "HEAD")
}

func digestOfManifests(ctx context.Context) (string, error) {
	files, err := listFiles(ctx, ManifestPaths)
	if err != nil {
		return "", err
	}
	sum := sha256.New()
	for _, file := range files {
		digest, err := digestOf(file)
		if errors.Is(err, os.ErrNotExist) {
			continue // the deletion is not committed yet
		}
		if err != nil {
			return "", err
		}
		_, _ = fmt.Fprintf(sum, "%s  %s\n", digest, file)
	}
	return fmt.Sprintf("%x", sum.Sum(nil)), nil
}

// listFiles returns the sorted files that git tracks or would add.
func listFiles(ctx context.Context, pathspecs []string) ([]string, error) {
	list, err := git(ctx, append([]string{"ls-files", "-z", "--cached", "--others", "--exclude-standard", "--"}, pathspecs...)...)
	files := strings.FieldsFunc(list, func(r rune) bool { return r == 0 })
	slices.Sort(files) // git lists new files first
	return files, err
}

func digestOf(file string) (string, error) {
	f, err := os.Open(file)
	if err != nil {
		return "", err
	}
	sum := sha256.New()
	_, err = io.Copy(sum, f)
	return fmt.Sprintf("%x", sum.Sum(nil)), errors.Join(err, f.Close())
}

func git(ctx context.Context, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, "git", args...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("failed to run git %s: %w", args[0], err)
	}
	return strings.TrimSpace(string(out)), nil
}
