package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"net"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/workload/supervisor"
	"github.com/drover-project/drover/test/support/builder"
	"github.com/drover-project/drover/test/support/clustertest"
)

const nextMinor = "v1.37.1+rke2r1"

// checked is a fixture at rest with one worker, in which nothing stops an upgrade to newVersion.
type checked struct {
	*fixture
	worker     *clusterv1.Machine
	deployment *clusterv1.MachineDeployment
	template   *bootstrapv1.RKE2ConfigTemplate
	// noRoute is the Machine whose API server can't be reached.
	noRoute string
}

func newChecked(t *testing.T) *checked {
	w := &checked{fixture: newFixtureWith(t, func(a *envtest.Arguments) { a.Set("runtime-config", "networking.k8s.io/v1beta1=true") })}
	w.edit(w.cp, func() { w.cp.Spec.Version = oldVersion })
	for _, m := range w.servers {
		m.Status.CertificatesExpiryDate = metav1.NewTime(time.Now().AddDate(1, 0, 0))
		w.status(m)
	}
	for _, purpose := range secrets.Purposes(false) {
		w.caExpires(purpose, time.Now().AddDate(10, 0, 0))
	}
	labels := map[string]string{clusterv1.ClusterNameLabel: "c", clusterv1.MachineDeploymentNameLabel: "workers"}
	named := func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: name, Labels: labels}
	}
	spec := builder.MachineSpec("c", "RKE2ConfigTemplate", "agents", oldVersion)
	spec.InfrastructureRef = w.cp.Spec.MachineTemplate.Spec.InfrastructureRef
	w.template = &bootstrapv1.RKE2ConfigTemplate{ObjectMeta: named("agents")}
	w.template.Spec.Template.Spec.PreRKE2Commands = []string{"true"}
	w.deployment = &clusterv1.MachineDeployment{ObjectMeta: named("workers"), Spec: clusterv1.MachineDeploymentSpec{
		ClusterName: "c", Selector: metav1.LabelSelector{MatchLabels: labels}, Template: clusterv1.MachineTemplateSpec{Spec: spec},
	}}
	w.worker = &clusterv1.Machine{ObjectMeta: named("w0"), Spec: spec}
	for _, o := range []client.Object{w.template, w.deployment, w.worker, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "w0"}}} {
		w.create(o)
	}
	w.worker.Status.NodeRef.Name = "w0"
	w.worker.Status.NodeInfo = &corev1.NodeSystemInfo{KubeletVersion: oldVersion}
	w.status(w.worker)
	w.deployment.Status.AvailableReplicas = new(int32(1))
	w.status(w.deployment)
	w.workerExpires(time.Now().AddDate(1, 0, 0))
	w.kubelet("w0", oldVersion)
	return w
}

func (w *checked) workerExpires(at time.Time) {
	w.edit(w.worker, func() {
		metav1.SetMetaDataAnnotation(&w.worker.ObjectMeta, controlplanev1.WorkerCertificatesExpiryAnnotation, at.Format(time.RFC3339))
	})
}

// edit changes the latest version of an object.
func (w *checked) edit(o client.Object, change func()) {
	w.Helper()
	w.g.Expect(w.api.Get(w.Context(), client.ObjectKeyFromObject(o), o)).To(Succeed())
	change()
	w.g.Expect(w.api.Update(w.Context(), o)).To(Succeed())
	if o == w.cp {
		w.reportAvailable()
	}
}

// reportAvailable writes what a manager would. After five minutes without that, the plugin says that no manager runs.
func (w *checked) reportAvailable() {
	w.cp.Status.ObservedGeneration = w.cp.Generation
	setCondition(w.cp, controlplanev1.AvailableCondition, metav1.ConditionTrue, "Available", "")
	w.status(w.cp)
}

func (w *checked) kubelet(name, runs string) {
	node := &corev1.Node{}
	w.g.Expect(w.api.Get(w.Context(), client.ObjectKey{Name: name}, node)).To(Succeed())
	node.Status.NodeInfo.KubeletVersion = runs
	w.status(node)
}

// caExpires signs the certificate of a CA again with the same key.
func (w *checked) caExpires(purpose secrets.Purpose, at time.Time) {
	pair, err := tls.X509KeyPair(w.etcd.CA.Certificate, w.etcd.CA.Key)
	w.g.Expect(err).NotTo(HaveOccurred())
	pair.Leaf.NotAfter = at
	der, err := x509.CreateCertificate(rand.Reader, pair.Leaf, pair.Leaf, pair.Leaf.PublicKey, pair.PrivateKey)
	w.g.Expect(err).NotTo(HaveOccurred())
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: secrets.CAName("c", purpose)}}
	w.edit(secret, func() { secret.Data[secrets.CertKey] = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}) })
}

// routed lets a session reach the one API server in the name of each Machine.
func (w *checked) routed(s *inspect.Session) *inspect.Session {
	host, err := url.Parse(w.config.Host)
	w.g.Expect(err).NotTo(HaveOccurred())
	s.Connector.APIServerRoutes = func(machine string) []supervisor.Route {
		if machine == w.noRoute {
			return nil
		}
		return []supervisor.Route{func(ctx context.Context) (net.Conn, error) { return (&net.Dialer{}).DialContext(ctx, "tcp", host.Host) }}
	}
	return s
}

// question returns the flags for a release. The API server has just started.
func question(release string) *checking {
	target, _ := version.Parse(release)
	return &checking{output: output{format: "json"}, checkFlags: checkFlags{options: check.Options{Target: target, MaxSnapshotAge: 24 * time.Hour}}}
}

// answer is the JSON output and the exit code.
type answer struct {
	check.Report
	code int
}

func (w *checked) ask(t *testing.T, k *checking, s *inspect.Session) answer {
	t.Helper()
	var out bytes.Buffer
	err := k.one(t.Context(), w.routed(s), &out)
	a := answer{code: code(err)}
	NewWithT(t).Expect(json.Unmarshal(out.Bytes(), &a.Report)).To(Succeed(), "%v", err)
	return a
}

func (w *checked) check(t *testing.T, release string) answer {
	t.Helper()
	return w.ask(t, question(release), w.session())
}

// of returns the findings of a check as lines "result: message".
func (a answer) of(name check.Name) string {
	checks := a.Clusters[0].Checks
	var lines []string
	for _, f := range checks[slices.IndexFunc(checks, func(c check.Check) bool { return c.Name == name })].Findings {
		lines = append(lines, string(f.Result)+": "+f.Message)
	}
	return strings.Join(lines, "\n")
}

// with returns the checks that have a result.
func with(c check.Cluster, r check.Result) (names []check.Name) {
	for _, one := range c.Checks {
		if one.Result == r {
			names = append(names, one.Name)
		}
	}
	return names
}

func (w *checked) bucket() {
	w.edit(w.cp, func() {
		w.cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{Endpoint: "s3.example.com", Bucket: "b"}
	})
}
