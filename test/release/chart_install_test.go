//go:build chart

package release

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/pages"
)

// helmUser follows the parts of the pages about Helm.
type helmUser struct {
	*reader
	installPage, upgradePage, recipesPage *pages.Page
}

// TestChartInstalls runs the Helm of the PATH against real managers, with charts from a registry. The objects of a cluster outlive all steps.
func TestChartInstalls(t *testing.T) {
	needHelm(t)
	g := NewWithT(t)
	h := startHub(t)
	for _, version := range []string{currentVersion, nextVersion} {
		h.publish(t, version, "manifests", "push", "push-chart")
	}
	u := helmUser{newReader(t, h), readPage(t, "install.md"), readPage(t, "upgrade-drover.md"), readPage(t, "install-recipes.md")}
	// The user has created one of the two namespaces, for a pull Secret.
	u.run(t, typed("kubectl create namespace rke2-bootstrap-system && kubectl -n rke2-bootstrap-system create secret generic pull"))

	u.prints(t, u.installPage.Take(t, "One command", "helm install"), u.installPage.Take(t, "One command", "is installed"))
	save(t, filepath.Join(u.folder, "values.yaml"), u.installPage.Take(t, "Change settings", "maxConcurrentRollouts").Text)
	u.run(t, u.installPage.Take(t, "Change settings", "helm upgrade"))
	u.serves(t, currentVersion)
	u.newCluster(t, "default", "demo", nil).started(t)
	kept := append(released(t, "cluster-template-lab.yaml", variables("default", "demo")), secretNamed("rke2-bootstrap-system", "pull"))
	for _, object := range droverObjects(t) {
		if slices.Contains([]string{"CustomResourceDefinition", "Namespace", "Secret"}, object.GetKind()) {
			kept = append(kept, object)
		}
	}
	before := u.uids(t, kept)
	u.run(t, typed("helm pull"+published(currentVersion)+" && "+makeOtherChart))

	ran, steps := 0, []struct {
		name string
		run  func(*testing.T)
	}{{"upgrade", u.upgrades}, {"reinstall", u.reinstalls}, {"air gap", u.installsInAirGap}, {"adopt", u.adopts}, {"lock down", u.locksDown}}
	for _, step := range steps {
		if !t.Run(step.name, func(t *testing.T) { ran++; step.run(t) }) {
			return
		}
		g.Expect(u.uids(t, kept)).To(Equal(before))
		for _, object := range kept {
			g.Expect(u.stored(t, object).GetDeletionTimestamp()).To(BeNil(), identity(object))
		}
	}
	if ran < len(steps) {
		return // -run has chosen a step
	}
	left := slices.Concat(u.installPage.Left(), u.upgradePage.Left(), u.recipesPage.Left())
	g.Expect(slices.DeleteFunc(left, func(b pages.Block) bool { return !usesHelm(b) })).To(BeEmpty(), "no test uses these blocks")
}

const (
	helmTarget = " -n drover-system --wait"
	// readConverted fails without the conversion webhook or its CA bundle.
	readConverted = "kubectl get rke2controlplanes.v1beta1.controlplane.cluster.x-k8s.io/demo rke2configtemplates.v1beta1.bootstrap.cluster.x-k8s.io/demo-workers"
	// makeOtherChart writes a chart whose CRDs differ from those of the release.
	makeOtherChart = "tar -xzf drover-*.tgz && rm drover-*.tgz && sed -i 's/jsonPath: .spec.version$/jsonPath: .spec.other/' drover/manifests/drover.yaml"
)

// published returns the arguments that name the chart of a version in the registry.
func published(version string) string {
	return " oci://ghcr.io/drover-project/charts/drover --version " + version[1:]
}

func (u helmUser) refuses(t *testing.T, line, message string) {
	t.Helper()
	if out, err := u.paste(line); err == nil || !strings.Contains(out, message) {
		t.Fatalf("%s: %v, want an error with %q\n%s", line, err, message, out)
	}
}

func (u helmUser) hasOtherCRDs(t *testing.T) bool {
	t.Helper()
	return strings.Contains(u.run(t, typed("kubectl get crd rke2controlplanes.controlplane.cluster.x-k8s.io -o jsonpath={..additionalPrinterColumns}")), ".spec.other")
}

// withoutManagers runs an upgrade while no manager can mend what the upgrade removes.
func (u helmUser) withoutManagers(t *testing.T, chart string) {
	t.Helper()
	const written = "kubectl get crds,mutatingwebhookconfigurations,validatingwebhookconfigurations,clusterroles " +
		"-l app.kubernetes.io/part-of=drover -o 'jsonpath={..caBundle} {.items[?(@.aggregationRule)].rules}'"
	const upgrade = "helm upgrade drover -f values.yaml --set bootstrap.replicas=0,controlPlane.replicas=0" + helmTarget
	before := u.run(t, typed(written))
	u.run(t, typed(upgrade+published(currentVersion)+" && "+upgrade+" "+chart))
	NewWithT(t).Expect(u.run(t, typed(written))).To(Equal(before))
}

func (u helmUser) upgrades(t *testing.T) {
	g := NewWithT(t)
	u.withoutManagers(t, "./drover")
	g.Expect(u.hasOtherCRDs(t)).To(BeTrue())

	u.run(t, withVersion(u.upgradePage.Take(t, "Upgrade", "helm upgrade"), nextVersion))
	u.serves(t, nextVersion)
	g.Expect(u.hasOtherCRDs(t)).To(BeFalse())
	g.Expect(u.deployment(t, components[1]).Spec.Template.Spec.Containers[0].Args).To(ContainElement("--max-concurrent-rollouts=5"))
	u.run(t, typed(readConverted))
	u.refuses(t, "make install IMAGE=registry.example.com/team/drover OVERWRITE=true", "Upgrade with Helm")

	for _, kind := range []string{"PodMonitor", "PrometheusRule"} {
		g.Expect(u.kube.Create(t.Context(), apiserver.InfrastructureKind("monitoring.coreos.com", "v1", kind))).To(Succeed())
	}
	u.run(t, typed("kubectl wait crd/{podmonitors,prometheusrules}.monitoring.coreos.com --for=condition=Established --timeout=3m"))
	monitored := "helm upgrade drover" + published(nextVersion) + " --set monitoring.enabled=true" + helmTarget
	u.refuses(t, monitored, "Set the value maxConcurrentRollouts to 5")
	u.run(t, typed(monitored+" --set maxConcurrentRollouts=0 --set waveSoakTime=1h"))
	u.refuses(t, monitored, "Set the value waveSoakTime to 1h")
	u.run(t, typed(monitored+" --set maxConcurrentRollouts=0 --set waveSoakTime=0 && kubectl -n rke2-control-plane-system get prometheusrule drover"))
	manager := u.deployment(t, components[1]).Spec.Template.Spec.Containers[0]
	g.Expect(manager.Args).To(ContainElement("--max-concurrent-rollouts=0"))
	g.Expect(manager.Resources.Limits).To(BeEmpty())

	records := &corev1.SecretList{}
	g.Expect(u.kube.List(t.Context(), records, client.InNamespace("drover-system"))).To(Succeed())
	g.Expect(records.Items).NotTo(BeEmpty())
	for _, record := range records.Items {
		t.Logf("%s has %d bytes", record.Name, len(record.Data["release"]))
		g.Expect(len(record.Data["release"])).To(BeNumerically("<", corev1.MaxSecretSize*3/4), "Helm's record approaches the limit of a Secret")
	}
}

func (u helmUser) uninstalls(t *testing.T) {
	t.Helper()
	u.run(t, u.upgradePage.Take(t, "Remove", "helm uninstall"))
	u.replaced(t, released(t, "drover.yaml", nil), nil)
}

func (u helmUser) reinstalls(t *testing.T) {
	u.uninstalls(t)
	u.run(t, typed("helm install drover ./drover"+helmTarget))
	u.serves(t, currentVersion)
	NewWithT(t).Expect(u.hasOtherCRDs(t)).To(BeTrue(), "the CRDs that have stayed are not upgraded")
	u.run(t, typed(readConverted))
}

// installsInAirGap installs the downloaded chart with a copy of the image.
func (u helmUser) installsInAirGap(t *testing.T) {
	g := NewWithT(t)
	u.uninstalls(t)
	mirror := u.registry + "/mirror/drover:" + currentVersion
	from, err := name.NewTag(u.hub.image(currentVersion))
	g.Expect(err).NotTo(HaveOccurred())
	to, err := name.NewTag(mirror)
	g.Expect(err).NotTo(HaveOccurred())
	index, err := remote.Index(from, remote.WithContext(t.Context()))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(remote.WriteIndex(to, index, remote.WithContext(t.Context()))).To(Succeed())
	u.run(t, typed("curl -fsSO https://github.com"+downloads+"/"+currentVersion+"/drover-"+currentVersion[1:]+".tgz"))
	u.run(t, u.recipesPage.Take(t, "Air gap", "helm install"))
	u.servesImage(t, mirror)
}

// adopts changes from kubectl to Helm, and upgrades.
func (u helmUser) adopts(t *testing.T) {
	u.uninstalls(t)
	u.run(t, typed("kubectl annotate crds,namespaces --all meta.helm.sh/release-name- meta.helm.sh/release-namespace-"))
	u.run(t, typed("kubectl apply --server-side --force-conflicts -f https://github.com"+downloads+"/"+currentVersion+"/drover.yaml"))
	adopt := u.installPage.Take(t, "Change to Helm", "--take-ownership")
	if strings.HasPrefix(u.run(t, typed("helm version --short")), "v3.") {
		adopt.Text = strings.Replace(adopt.Text, "--server-side=false", "", 1)
	}
	const other = "kubectl create deployment other --image=localhost/other --replicas=0 && kubectl label deployment other cluster.x-k8s.io/provider=bootstrap-rke2"
	u.run(t, typed(other))
	u.refuses(t, adopt.Text, "belongs to CAPRKE2")
	u.run(t, typed("kubectl delete deployment other"))
	change := func(verb, rest string) {
		u.run(t, typed("kubectl -n rke2-bootstrap-system "+verb+" deployment rke2-bootstrap-controller-manager "+rest))
	}
	change("label", "clusterctl.cluster.x-k8s.io=")
	u.refuses(t, adopt.Text, "belongs to clusterctl")
	change("label", "clusterctl.cluster.x-k8s.io-")
	change("patch", `--type=json -p '[{"op": "add", "path": "/spec/template/spec/containers/0/args/-", "value": "--watch-filter=mine"}]'`)
	u.refuses(t, adopt.Text, "--watch-filter=mine, which the chart would remove")

	adopt.Text = strings.TrimSpace(adopt.Text) + " --set bootstrap.flags={--watch-filter=mine}"
	u.run(t, adopt)
	u.serves(t, currentVersion)
	u.run(t, typed("helm upgrade drover ./drover -f values.yaml --set image.tag="+nextVersion+helmTarget))
	u.serves(t, nextVersion)
	NewWithT(t).Expect(u.hasOtherCRDs(t)).To(BeTrue())
	u.run(t, typed(readConverted))
	u.uninstalls(t)
}

// locksDown follows multi-tenancy.md with Helm and without.
func (u helmUser) locksDown(t *testing.T) {
	g, page := NewWithT(t), readPage(t, "multi-tenancy.md")
	u.installsPlugin(t)
	// The site has no Deployment of Cluster API, so doctor fails.
	sharing := func() string {
		return u.run(t, typed("{ kubectl drover doctor -o json || true; } | jq -c '.sharing | [.result, [.checks[] | select(.result != \"passed\").name]]'"))
	}
	const closed = `["passed",[]]`
	install := page.Take(t, "Lock the installation down", "helm upgrade")
	u.run(t, install)
	g.Expect(sharing()).To(ContainSubstring(`["warning",["user-roles","cloud-role","fleets","extension","kubeconfig"]]`))

	save(t, filepath.Join(u.folder, "values.yaml"), page.Take(t, "Lock the installation down", "fleetLabel").Text)
	u.run(t, install)
	u.serves(t, currentVersion)
	g.Expect(sharing()).To(ContainSubstring(closed))
	upgrade := "helm upgrade drover" + published(currentVersion) + " --set maxConcurrentRollouts=5,waveSoakTime=1h" + helmTarget
	u.refuses(t, upgrade+" --set aggregateRoles=false", "Set the value fleetLabel to example.com/fleet")
	u.refuses(t, upgrade+" --set fleetLabel=", "Set the value aggregateRoles to false")
	u.run(t, typed(upgrade+" --set fleetLabel=,aggregateRoles=true,networkPolicy.enabled=true,networkPolicy.apiServers[0].ipBlock.cidr=10.0.0.0/28"))
	g.Expect(sharing()).To(And(ContainSubstring("user-roles"), ContainSubstring("fleets")))
	u.uninstalls(t)

	u.run(t, page.Take(t, "Without Helm", "kubectl apply"))
	u.serves(t, currentVersion)
	g.Expect(sharing()).To(ContainSubstring(closed))
}
