package rke2

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/k3s-io/k3s/pkg/version"
	. "github.com/onsi/gomega"
	"github.com/urfave/cli/v2"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func TestWhatReplacesAStaticPod(t *testing.T) {
	g := NewWithT(t)
	defer func(previous string) { version.Version = previous }(version.Version)
	n := &node{options: cli.NewContext(nil, flag.NewFlagSet("", flag.ContinueOnError), nil)}
	policy, log := filepath.Join(t.TempDir(), "policy"), filepath.Join(t.TempDir(), "log")
	uid := func(component, release, arg, policyText, logText string) string {
		version.Version = release
		g.Expect(os.WriteFile(policy, []byte(policyText), 0o600)).To(Succeed())
		g.Expect(os.WriteFile(log, []byte(logText), 0o600)).To(Succeed())
		data, err := n.manifest(component, []string{arg, "--audit-policy-file=" + policy, "--audit-log-path=" + log}, nil)
		g.Expect(err).NotTo(HaveOccurred())
		var pod corev1.Pod
		g.Expect(yaml.Unmarshal(data, &pod)).To(Succeed())
		g.Expect(pod.UID).To(HaveLen(32))
		return string(pod.UID)
	}
	const first, second, minor = "v1.36.3+rke2r1", "v1.36.3+rke2r2", "v1.37.0+rke2r1"
	api, member := uid(apiServer, first, "--v=1", "a", "a"), uid(etcd, first, "", "a", "a")
	g.Expect(uid(apiServer, first, "--v=1", "a", "b")).To(Equal(api), "a log")
	g.Expect(uid(apiServer, first, "--v=1", "b", "a")).NotTo(Equal(api), "a file")
	g.Expect(uid(apiServer, first, "--v=2", "a", "a")).NotTo(Equal(api), "an argument")
	g.Expect(uid(apiServer, second, "--v=1", "a", "a")).NotTo(Equal(api), "a revision")
	g.Expect(uid(etcd, second, "", "a", "a")).To(Equal(member), "etcd of a revision")
	g.Expect(uid(etcd, minor, "", "a", "a")).NotTo(Equal(member), "etcd of a minor version")
}

func TestAPIServerRefusesAnonymousRequests(t *testing.T) {
	n := &node{options: cli.NewContext(nil, flag.NewFlagSet("", flag.ContinueOnError), nil)}
	NewWithT(t).Expect(n.apiServerArgs([]string{"--anonymous-auth=false"})).
		To(ConsistOf("--anonymous-auth=false", HavePrefix("--token-auth-file=")))
}
