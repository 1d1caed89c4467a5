//go:build release

package artifacts

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/cluster-api/cmd/clusterctl/client/yamlprocessor"
)

var digest = "@sha256:" + strings.Repeat("0f", 32)

func images(manifest string) []string {
	var found []string
	for _, match := range regexp.MustCompile(`(?m)^ +image: '?(\S+?)'?$`).FindAllStringSubmatch(manifest, -1) {
		found = append(found, match[1])
	}
	return found
}

func TestManifestsHaveTheImage(t *testing.T) {
	g, r := NewWithT(t), clone(t)
	check := func(want string) {
		t.Helper()
		g.Expect(images(read(t, r.dist, "release", "drover.yaml"))).To(Equal([]string{want, want}))
		for _, provider := range []string{"bootstrap", "control-plane"} {
			components := read(t, r.dist, "release", provider+"-components.yaml")
			g.Expect(images(components)).To(Equal([]string{want}))
			g.Expect(read(t, r.dist, "repository", provider+"-rke2", version, provider+"-components.yaml") == components).To(BeTrue())
		}
	}
	for image, added := range map[string]string{
		"localhost:5000/team/drover":   ":" + version,
		"[::1]:5000/drover:1.0":        "",
		"localhost/drover" + digest:    "",
		"localhost:1/a/b:Tag" + digest: "",
	} {
		r.make(t, "manifests", "IMAGE="+image)
		check(image + added)
	}
	r.with("IMAGE=Registry.localhost/drover").make(t, "manifests")
	check("Registry.localhost/drover:" + version)
}

func TestPlainManifestIsWhatClusterctlMakes(t *testing.T) {
	g, r := NewWithT(t), clone(t)
	r.with("CONCURRENCY_NUMBER=77").make(t, "manifests")
	components := read(t, r.dist, "release", "bootstrap-components.yaml") + "---\n" + read(t, r.dist, "release", "control-plane-components.yaml")
	want, err := yamlprocessor.NewSimpleProcessor().Process([]byte(components), func(string) (string, error) { return "", os.ErrNotExist })
	g.Expect(err).NotTo(HaveOccurred())
	plain := read(t, r.dist, "release", "drover.yaml")
	g.Expect(plain == string(want)).To(BeTrue())
	g.Expect(plain).To(ContainSubstring("--concurrency=10\n"))
	g.Expect(strings.Count(plain, "$")).To(Equal(strings.Count(components, "$")-strings.Count(components, "${")), "only variables are replaced")
}

func TestVariableWithoutDefault(t *testing.T) {
	r := smallTree(t)
	r.make(t, "manifests")
	before := read(t, r.dist, "release", "drover.yaml")
	deployment := filepath.Join(r.folder, "config", "manager", "deployment.yaml")
	write(t, deployment, strings.ReplaceAll(read(t, deployment), "NUMBER:=10}", "NUMBER}"))
	r.refuses(t, "${CONCURRENCY_NUMBER} has no default", "manifests")
	NewWithT(t).Expect(read(t, r.dist, "release", "drover.yaml") == before).To(BeTrue(), "the last release stays")
}

func TestBadSettings(t *testing.T) {
	g, r := NewWithT(t), clone(t)
	r.make(t, filepath.Join(r.folder, "bin", "release"), filepath.Join(r.folder, "bin", "kustomize"))
	// This server is the registry, and the proxy for all other hosts.
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		t.Errorf("a bad setting led to a request for %s", request.Host)
		w.WriteHeader(http.StatusForbidden)
	}))
	defer server.Close()
	r = r.with("HTTPS_PROXY="+server.URL, "HTTP_PROXY="+server.URL, "NO_PROXY=", "no_proxy=")
	host := server.Listener.Addr().String()
	good := "IMAGE=" + host + "/drover"
	for setting, message := range map[string]string{
		"IMAGE=":                         "the value is empty",
		good + " ":                       "white space",
		good + "/Manager":                "must be lowercase",
		"IMAGE=http://me:secret@" + host: "scheme",
		good + "/":                       "ends with a slash",
		good + ":":                       "invalid reference format",
		good + "@sha256:0f":              "invalid reference format",
		good + "$x":                      "invalid reference format",
		good + "'":                       "invalid reference format",
		"VERSION=1.0.3":                  "is not a version",
		"VERSION=v1.0":                   "is not a version",
		"VERSION=v1.0.03":                "is not a version",
		"VERSION=v1.0.3 ":                "is not a version",
		"VERSION=v1.0.3+mine":            "is not a version",
		"VERSION=latest":                 "is not a version",
		"VERSION=v1.999.0":               "add the series 1.999 to metadata.yaml",
		"VERSION=v0.25.0":                "too low",
		"DIST=":                          "DIST is empty",
		"PULL_SECRET=my secret":          "not the name of a Secret",
		"INSECURE_REGISTRY=yes":          "true or false",

		"DROVER_MAX_CONCURRENT_ROLLOUTS=-1": "not a number of control planes",
		"DROVER_WAVE_SOAK_TIME=60":          "not a duration",
		"DROVER_FLEET_LABEL=fleet=a":        "not the key of a label",
		"DROVER_AGGREGATE_ROLES=no":         "true or false",
	} {
		for _, target := range []string{"manifests", "push", "install"} {
			g.Expect(r.refuses(t, message, target, good, setting)).NotTo(ContainSubstring("me:secret"))
		}
	}
	for _, image := range []string{"drover", "team/drover", "localhost:5000"} {
		r.refuses(t, "the registry or the repository is missing", "manifests", "IMAGE="+image)
	}
	r.refuses(t, "IMAGE is not set", "push")
	r.refuses(t, "IMAGE is not set", "install")
	for _, target := range []string{"push", "image", "release"} {
		r.refuses(t, "IMAGE has a digest", target, good+digest)
		r.refuses(t, "unknown platform linux/x64", target, good, "PLATFORMS=linux/x64")
		r.refuses(t, "no platform for the image", target, good, "PLATFORMS=darwin/arm64")
	}
	g.Expect(r.dist).NotTo(BeADirectory())
}

func TestPushAndInstallDoNotBuildTheLaboratory(t *testing.T) {
	g := NewWithT(t)
	out := clone(t).make(t, "--dry-run", "--always-make", "push", "install")
	g.Expect(regexp.MustCompile(`building bin/[\w-]+`).FindAllString(out, -1)).To(ConsistOf("building bin/release", "building bin/kustomize"))
}
