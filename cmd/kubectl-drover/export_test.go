package main

import (
	"bytes"
	"encoding/base64"
	"io"
	"os"
	"path/filepath"
	"testing"
	"time"

	"filippo.io/age"
	"filippo.io/age/armor"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/test/support/clustertest"
)

// TestExport runs export with the permissions that the documentation lists, and with fewer.
func TestExport(t *testing.T) {
	w := newFixture(t)
	g, folder := w.g, t.TempDir()
	g.Expect(w.api.Patch(t.Context(), w.cluster, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"infrastructureRef":null}}`)))).To(Succeed())
	rules := documentedRules(t, "export")
	noSecrets, all := w.operator("no-secrets", rules[1:]...), w.operator("all", rules...)
	var stdout, stderr bytes.Buffer
	run := func(kubeconfig, cluster, file string, flags ...string) error {
		stdout.Reset()
		stderr.Reset()
		c := root()
		c.SetOut(&stdout)
		c.SetErr(&stderr)
		c.SetArgs(append([]string{"export", cluster, "-n", clustertest.Namespace, "--kubeconfig", kubeconfig, "--output-file", file}, flags...))
		return c.ExecuteContext(t.Context())
	}
	// The API server needs a moment to know new roles.
	g.Eventually(func() error { return run(all, "c", "-") }).WithTimeout(time.Minute).Should(Succeed())
	plain, token := bytes.Clone(stdout.Bytes()), base64.StdEncoding.EncodeToString([]byte("agent token"))
	g.Expect(string(plain)).To(And(ContainSubstring(token), Not(ContainSubstring("Warning"))))
	g.Expect(stderr.String()).To(HavePrefix("Warning: RKE2ControlPlane cp has no bucket"))

	t.Log("a reader of the previous file does not get the new content")
	file := filepath.Join(folder, "c.yaml")
	g.Expect(os.WriteFile(file, []byte("previous"), 0o644)).To(Succeed())
	reader, err := os.Open(file)
	g.Expect(err).NotTo(HaveOccurred())
	defer func() { _ = reader.Close() }()
	g.Expect(run(all, "c", file)).To(Succeed())
	g.Expect(os.ReadFile(file)).To(Equal(plain))
	g.Expect(os.Stat(file)).To(HaveField("Mode()", os.FileMode(0o600)))
	g.Expect(io.ReadAll(reader)).To(BeEquivalentTo("previous"))
	g.Expect(stdout.String() + stderr.String()).To(And(ContainSubstring("Wrote 9 objects"), ContainSubstring("not encrypted"), Not(ContainSubstring(token))))

	t.Log("each recipient decrypts the file")
	first, err := age.GenerateX25519Identity() //nolint:staticcheck // users have such keys
	g.Expect(err).NotTo(HaveOccurred())
	second, err := age.GenerateX25519Identity() //nolint:staticcheck // users have such keys
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(run(all, "c", file, "--recipient", first.Recipient().String(), "--recipient", second.Recipient().String())).To(Succeed())
	encrypted, err := os.ReadFile(file)
	g.Expect(err).NotTo(HaveOccurred())
	for _, identity := range []age.Identity{first, second} {
		decrypted, err := age.Decrypt(armor.NewReader(bytes.NewReader(encrypted)), identity)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(io.ReadAll(decrypted)).To(Equal(plain))
	}

	t.Log("a failure changes no file")
	link := filepath.Join(t.TempDir(), "link")
	g.Expect(os.Symlink(file, link)).To(Succeed())
	hybrid, err := age.GenerateHybridIdentity()
	g.Expect(err).NotTo(HaveOccurred())
	fails := func(err error, want string) {
		t.Helper()
		g.Expect(err).To(MatchError(And(ContainSubstring(want), Not(ContainSubstring(first.String())))))
		g.Expect(os.ReadDir(folder)).To(HaveLen(1))
		g.Expect(os.ReadFile(file)).To(Equal(encrypted))
		g.Expect(stdout.String() + stderr.String()).To(BeEmpty())
	}
	fails(run(all, "unknown", file), `"unknown" not found`)
	fails(run(noSecrets, "c", file), "missing permission: get secrets")
	fails(run(all, "c", ""), "--output-file is empty")
	fails(run(all, "c", "--recipient="+first.Recipient().String()), "looks like a flag")
	fails(run(all, "c", file+".age"), "would not be encrypted")
	fails(run(all, "c", file, "--recipient", ""), "--recipient is empty")
	for _, key := range []string{"age1wrong", "# comment", first.String()} {
		fails(run(all, "c", file, "--recipient", key), "recipient 1 is not a public key of age")
	}
	fails(run(all, "c", file, "--recipient", first.Recipient().String(), "--recipient", hybrid.Recipient().String()), "failed to encrypt")
	fails(run(all, "c", filepath.Join(folder, "missing", "c.yaml")), "missing/c.yaml: no such file or directory")
	fails(run(all, "c", folder), "name a regular file")
	fails(run(all, "c", link), "name a regular file")
	g.Expect(w.api.Delete(t.Context(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: "c-token"}})).To(Succeed())
	fails(run(all, "c", file), `secrets "c-token" not found`)
}
