// Package registry runs the registry of the Distribution project (tools/registry) on loopback, for tests of `make push`.
package registry

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"
)

// The only account of the registry.
const (
	User     = "pusher"
	Password = "password-of-the-test"
)

// Registry is a registry with plain HTTP that refuses requests without the account.
type Registry struct {
	// Host is the address with the port.
	Host string
	// DockerConfig is a directory for the variable DOCKER_CONFIG, as after `docker login`.
	DockerConfig string
}

// Start builds and starts a registry that ends with the test.
func Start(t testing.TB) *Registry {
	t.Helper()
	_, source, _, _ := runtime.Caller(0)
	root := filepath.Join(filepath.Dir(source), "..", "..", "..")
	program := filepath.Join(root, "bin", "registry")
	build := exec.CommandContext(t.Context(), "make", "-C", root, program)
	build.Env = append(os.Environ(), "MAKEFLAGS=", "MAKELEVEL=")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("failed to build the registry: %v\n%s", err, out)
	}
	server := exec.CommandContext(t.Context(), program, t.TempDir(), User, Password)
	// If the test is killed, the pipe closes and the registry ends.
	_, err := server.StdinPipe()
	check(t, err)
	output, err := server.StdoutPipe()
	check(t, err)
	check(t, server.Start())
	t.Cleanup(func() { _ = server.Wait() })
	line, err := bufio.NewReader(output).ReadString('\n')
	check(t, err)
	host := strings.TrimSpace(line)
	return &Registry{Host: host, DockerConfig: Login(t, host, Password)}
}

// Login returns a directory for DOCKER_CONFIG with a password of User for host.
func Login(t testing.TB, host, password string) string {
	t.Helper()
	auth := base64.StdEncoding.EncodeToString([]byte(User + ":" + password))
	config, err := json.Marshal(map[string]any{"auths": map[string]any{host: map[string]string{"auth": auth}}})
	check(t, err)
	folder := t.TempDir()
	check(t, os.WriteFile(filepath.Join(folder, "config.json"), config, 0o600))
	return folder
}

// Pull downloads the image for this processor, and returns the path of its manager. The image has a tag or a digest.
// With both, the digest counts, as for the kubelet.
func (r *Registry) Pull(t testing.TB, image string) string {
	t.Helper()
	path, found := strings.CutPrefix(image, r.Host+"/")
	if !found {
		t.Fatalf("%s is not in the registry %s", image, r.Host)
	}
	path, digest, pinned := strings.Cut(path, "@")
	repository, reference, _ := strings.Cut(path, ":")
	if pinned {
		reference = digest
	}
	var content struct {
		Manifests, Layers []struct {
			Digest   string
			Platform struct{ Architecture string }
		}
	}
	check(t, json.Unmarshal(r.get(t, repository, "manifests", reference), &content))
	for _, manifest := range content.Manifests {
		if manifest.Platform.Architecture == runtime.GOARCH {
			check(t, json.Unmarshal(r.get(t, repository, "manifests", manifest.Digest), &content))
		}
	}
	if len(content.Layers) != 1 {
		t.Fatalf("%s has %d layers for %s, want one", image, len(content.Layers), runtime.GOARCH)
	}
	return extractManager(t, r.get(t, repository, "blobs", content.Layers[0].Digest))
}

func (r *Registry) get(t testing.TB, repository, kind, reference string) []byte {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+r.Host+"/v2/"+repository+"/"+kind+"/"+reference, nil)
	check(t, err)
	request.SetBasicAuth(User, Password)
	request.Header.Set("Accept", "application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json")
	response, err := http.DefaultClient.Do(request)
	check(t, err)
	defer response.Body.Close() //nolint:errcheck // only read
	data, err := io.ReadAll(response.Body)
	check(t, err)
	if response.StatusCode != http.StatusOK {
		t.Fatalf("%s: %s: %s", request.URL, response.Status, data)
	}
	if strings.HasPrefix(reference, "sha256:") && reference != fmt.Sprintf("sha256:%x", sha256.Sum256(data)) {
		t.Fatalf("%s has other content", request.URL)
	}
	return data
}

func extractManager(t testing.TB, layer []byte) string {
	t.Helper()
	plain, err := gzip.NewReader(bytes.NewReader(layer))
	check(t, err)
	for archive := tar.NewReader(plain); ; {
		header, err := archive.Next()
		check(t, err)
		if header.Name != "manager" {
			continue
		}
		data, err := io.ReadAll(archive)
		check(t, err)
		path := filepath.Join(t.TempDir(), header.Name)
		// A process that starts meanwhile would inherit the open file, and Linux would refuse to run the program.
		syscall.ForkLock.RLock()
		err = os.WriteFile(path, data, header.FileInfo().Mode())
		syscall.ForkLock.RUnlock()
		check(t, err)
		return path
	}
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("registry: %v", err)
	}
}
