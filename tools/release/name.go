package main

import (
	_ "crypto/sha256" // digests in names
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/distribution/reference"
	"sigs.k8s.io/yaml"
)

// versionSyntax is a semantic version without build metadata, because a tag cannot contain "+".
var versionSyntax = regexp.MustCompile(`^v(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)(-` + prerelease + `(\.` + prerelease + `)*)?$`)

const prerelease = `(0|[1-9]\d*|\d*[A-Za-z-][0-9A-Za-z-]*)`

func printName(image, version string) error {
	if err := checkVersion(version); err != nil {
		return err
	}
	name, err := fullName(image, version)
	if err != nil {
		return fmt.Errorf("IMAGE is not valid: %w. Write IMAGE=REGISTRY/REPOSITORY[:TAG], such as registry.example.com/team/drover", err)
	}
	_, err = fmt.Println(name)
	return err
}

// checkVersion refuses the versions that clusterctl would not install. It reads metadata.yaml in the current folder.
func checkVersion(version string) error {
	parts := versionSyntax.FindStringSubmatch(version)
	if parts == nil {
		return fmt.Errorf("VERSION %q is not a version: it has to look like v1.0.3 or v1.0.3-rc.1", version)
	}
	if parts[1] == "0" {
		return fmt.Errorf("VERSION %s is too low: clusterctl takes versions below v1.0.0 for releases of CAPRKE2", version)
	}
	data, err := os.ReadFile("metadata.yaml")
	if err != nil {
		return err
	}
	var metadata struct{ ReleaseSeries []struct{ Major, Minor int } }
	if err := yaml.Unmarshal(data, &metadata); err != nil {
		return fmt.Errorf("failed to read metadata.yaml: %w", err)
	}
	wanted := parts[1] + "." + parts[2]
	var known []string
	for _, s := range metadata.ReleaseSeries {
		series := fmt.Sprintf("%d.%d", s.Major, s.Minor)
		if series == wanted {
			return nil
		}
		if s.Major > 0 {
			known = append(known, "v"+series+".x")
		}
	}
	return fmt.Errorf("VERSION %s is in no release series of metadata.yaml, so clusterctl would refuse the release. Use %s, or add the series %s to metadata.yaml",
		version, strings.Join(known, " or "), wanted)
}

// fullName returns image as the kubelet reads it. Without a tag and a digest, the tag is version. Errors do not repeat
// image, because a URL can contain a password.
func fullName(image, version string) (string, error) {
	switch {
	case image == "":
		return "", errors.New("the value is empty")
	case strings.ContainsAny(image, " \t\r\n"):
		return "", errors.New("the value contains white space")
	case strings.Contains(image, "://"):
		return "", errors.New("the value starts with a scheme such as https://")
	case strings.HasSuffix(image, "/"):
		return "", errors.New("the value ends with a slash")
	}
	parsed, err := reference.Parse(image)
	if err != nil {
		return "", err
	}
	// Container runtimes differ in the registry that they assume.
	host, _, hasRepository := strings.Cut(image, "/")
	namesRegistry := strings.ContainsAny(host, ".:") || host == "localhost"
	if !hasRepository || !namesRegistry {
		return "", errors.New("the registry or the repository is missing (the registry of Docker Hub is docker.io)")
	}
	named, ok := parsed.(reference.Named)
	if !ok || !reference.IsNameOnly(named) {
		return image, nil
	}
	tagged, err := reference.WithTag(named, version)
	if err != nil {
		return "", err
	}
	return tagged.String(), nil
}
