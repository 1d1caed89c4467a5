//go:build release

package artifacts

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/test/support/need"
	"github.com/drover-project/drover/test/support/registry"
)

// script runs a script of a tree for a version.
func (r tree) script(t *testing.T, version, name, command string) (string, error) {
	cmd := exec.CommandContext(t.Context(), filepath.Join(r.folder, "scripts", name), command)
	cmd.Env = append(append(os.Environ(), r.environment...), "VERSION="+version, "DIST="+r.dist)
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

func TestPushChart(t *testing.T) {
	_, err := exec.LookPath("helm")
	need.Capability(t, err == nil, "helm (https://helm.sh/docs/intro/install)")
	g, server := NewWithT(t), registry.Start(t)
	r := clone(t).with("IMAGE="+server.Host+"/team/drover", "INSECURE_REGISTRY=true")
	_, err = r.run(t, []string{"push-chart"})
	g.Expect(err).To(HaveOccurred(), "without a login")

	// The workflow logs in with Docker, and may run twice.
	r = r.with("DOCKER_CONFIG=" + server.DockerConfig)
	r.make(t, "manifests", "push-chart")
	r.with("TZ=JST-9").make(t, "push-chart")
	pushed := strings.Fields(read(t, r.dist, "pushed.txt"))
	g.Expect(pushed).To(HaveExactElements(MatchRegexp(`^%s/team/charts/drover:%s@sha256:\w{64}$`, server.Host, version[1:]), pushed[0]))

	folder, archive := t.TempDir(), "drover-"+version[1:]+".tgz"
	out := output(t, "env", "HOME="+folder, "DOCKER_CONFIG="+server.DockerConfig,
		"helm", "pull", "--plain-http", "oci://"+server.Host+"/team/charts/drover", "--version", version[1:], "--destination", folder)
	_, digest, _ := strings.Cut(pushed[0], "@")
	g.Expect(out).To(ContainSubstring(digest))
	g.Expect(sum(read(t, folder, archive))).To(Equal(sum(read(t, r.dist, "release", archive))))
}

// fakeGitHub is a gh that answers from variables, and notes each write.
const fakeGitHub = `#!/bin/sh
case $* in
"release list "*) [ -n "$RELEASES" ] && echo "$RELEASES" ;;
"api repos/owner/name/git/ref/"*) [ -n "$API_TAG" ] && echo "$API_TAG" ;;
"api "*) [ -z "$API_TAG" ] && echo "$*" ;;
"release create "*) echo "$*" && cat ;;
*) echo "$*" ;;
esac
`

func treeWithGitHub(t *testing.T) tree {
	t.Helper()
	need.Program(t, "jq", "jq")
	r, bin := smallTree(t), t.TempDir()
	r.commit(t)
	write(t, filepath.Join(bin, "gh"), fakeGitHub)
	NewWithT(t).Expect(os.Chmod(filepath.Join(bin, "gh"), 0o700)).To(Succeed())
	write(t, filepath.Join(r.dist, "release", "drover.yaml"), "")
	write(t, filepath.Join(r.dist, "pushed.txt"), "localhost/drover:tag"+digest+"\n")
	return r.with("PATH="+bin+":"+os.Getenv("PATH"), "GH_REPO=owner/name")
}

func TestOnlyTheHighestReleaseIsTheNewest(t *testing.T) {
	g := NewWithT(t)
	r := treeWithGitHub(t).with(`RELEASES=[{"tagName": "v1.9.1"}, {"tagName": "v1.10.0"},
		{"tagName": "v1.11.0-rc.1", "isPrerelease": true}, {"tagName": "v1.12.0", "isDraft": true}]`)
	for version, want := range map[string]string{"v1.9.2": "false", "v1.10.0": "true", "v1.10.1": "true", "v1.11.0-rc.2": "false", "v1.11.0": "true"} {
		g.Expect(r.script(t, version, "publish.sh", "is-newest")).To(Equal(want), version)
	}
	g.Expect(r.script(t, "v1.9.2", "publish.sh", "files")).To(ContainSubstring("--prerelease=false --latest=false"))
	g.Expect(r.script(t, "v1.11.0-rc.2", "publish.sh", "files")).To(ContainSubstring("--prerelease=true --latest=false"))
	_, err := r.with("RELEASES=").script(t, "v1.9.2", "publish.sh", "is-newest")
	g.Expect(err).To(HaveOccurred(), "GitHub does not answer")
}

func TestPublishingCanBeRepeated(t *testing.T) {
	g, r := NewWithT(t), treeWithGitHub(t)
	commit := r.git(t, "rev-parse", "HEAD")
	files := func(releases, apiTag string) (string, error) {
		return r.with("RELEASES="+releases, "API_TAG="+apiTag).script(t, version, "publish.sh", "files")
	}
	create := "release create " + version + " " + filepath.Join(r.dist, "release", "drover.yaml") + " --verify-tag"
	g.Expect(files(`[]`, "")).To(And(ContainSubstring("ref=refs/tags/api/%s -f sha=%s\n%s", version, commit, create),
		ContainSubstring("--prerelease=false --latest=true"), ContainSubstring(digest), ContainSubstring("/blob/"+version+"/docs/install.md")))
	g.Expect(files(`[]`, commit)).To(HavePrefix(create))
	g.Expect(files(`[{"tagName": "`+version+`", "isDraft": true}]`, commit)).To(HavePrefix("release delete %s --yes\n%s", version, create))
	g.Expect(files(`[{"tagName": "`+version+`"}]`, commit)).To(Equal(version + " is already published, and keeps its files."))
	out, err := files(`[]`, "another commit")
	g.Expect(err).To(HaveOccurred())
	g.Expect(out).NotTo(ContainSubstring(create))
}

func TestATagNeedsThePagesOfItsVersion(t *testing.T) {
	g, source, r := NewWithT(t), clone(t), smallTree(t)
	for file := range strings.FieldsSeq(source.git(t, "ls-files", "README.md", "CHANGELOG.md", "docs/*.md")) {
		write(t, filepath.Join(r.folder, file), read(t, source.folder, file))
	}
	r.commit(t)
	current := output(t, "sed", "-n", "s/^VERSION ?= //p", filepath.Join(r.folder, "scripts", "release.mk"))
	refuses := func(version, message string) {
		t.Helper()
		out, err := r.script(t, version, "version.sh", "check")
		g.Expect(err).To(HaveOccurred())
		g.Expect(out).To(ContainSubstring(message))
	}
	g.Expect(r.script(t, current, "version.sh", "check")).To(BeEmpty())
	g.Expect(r.script(t, current+"-rc.1", "version.sh", "check")).To(BeEmpty())
	const next = "v1.0.999"
	refuses(next, "make set-version VERSION="+next)

	r.refuses(t, "is not a version", "set-version", "VERSION=next")
	r.make(t, "set-version", "VERSION="+next)
	g.Expect(read(t, r.folder, "docs", "install.md")).To(Equal(strings.ReplaceAll(read(t, source.folder, "docs", "install.md"), current[1:], next[1:])))
	g.Expect(read(t, r.folder, "docs", "install-recipes.md")).NotTo(ContainSubstring(current[1:]))
	refuses(next, "CHANGELOG.md has no heading")
	write(t, filepath.Join(r.folder, "CHANGELOG.md"), "## [1.0.999]\n")
	g.Expect(r.script(t, next, "version.sh", "check")).To(BeEmpty())

	write(t, filepath.Join(r.folder, "README.md"), read(t, source.folder, "docs", "upgrade-drover.md"))
	refuses(next, "README.md:")
}
