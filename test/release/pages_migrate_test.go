package release

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/pages"
)

// pausedBefore contains the control planes that the user has paused, with the value of the annotation.
var pausedBefore = map[string]string{"empty": "", "text": "until Monday"}

// migration is a site with CAPRKE2 and the objects of a user.
type migration struct {
	manual
	*reader
	from predecessor
}

// migrates goes to Drover and back, first with kubectl and then with clusterctl.
func (m manual) migrates(t *testing.T, r *reader) {
	g := NewWithT(t)
	x := migration{m, r, newPredecessor(t)}
	r.configureClusterctl(t, x.from.entries)
	r.run(t, m.install.Take(t, "The kubectl plugin", "tar -x"))
	x.downloads(t)
	fetch := m.migrate.Take(t, "Return to CAPRKE2", "clusterctl generate provider")
	pause := m.migrate.Take(t, "Pause", "migrate.sh pause")
	for _, c := range components {
		r.run(t, typed("clusterctl generate provider --"+strings.TrimSuffix(c.label, "-rke2")+" rke2 | kubectl create -f -"))
	}
	own := x.createUserObjects(t)
	before := r.uids(t, own)

	replace := m.migrate.Take(t, "With kubectl", "kubectl apply")
	x.pauseFails(t, pause)
	x.prepares(t, replace)
	// The connection breaks before the last command. The reader then runs the block again.
	r.run(t, typed(replace.Text[:strings.LastIndex(replace.Text, "&&")]))
	x.finishes(t, replace)
	// The whole page for a second time.
	x.checksAndPauses(t)
	x.finishes(t, replace)
	r.run(t, fetch)
	r.run(t, pause)
	r.run(t, m.upgrade.Take(t, "Remove", "kubectl delete"))
	x.returns(t, m.migrate.Take(t, "Return to CAPRKE2", "--force-conflicts -f"))

	// clusterctl takes the installed objects into its inventory.
	initialize := m.migrate.Take(t, "Return to CAPRKE2", "clusterctl init")
	r.run(t, initialize)
	r.configureClusterctl(t, m.install.Take(t, "With clusterctl", "providers:").Text)
	replace = m.migrate.Take(t, "With clusterctl", "clusterctl upgrade")
	x.prepares(t, replace)
	r.run(t, replace)
	x.finishes(t, replace)
	r.configureClusterctl(t, x.from.entries)
	r.run(t, fetch)
	r.run(t, pause)
	r.run(t, m.upgrade.Take(t, "Remove", "clusterctl delete"))
	r.run(t, m.upgrade.Take(t, "Remove", "kubectl delete"))
	x.returns(t, initialize)

	g.Expect(r.uids(t, own)).To(Equal(before))
	saved, err := filepath.Glob(filepath.Join(r.home, "drover-migration", "objects-*"))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(saved).To(HaveLen(3), "one file for each run")
	g.Expect(os.ReadFile(saved[0])).To(ContainSubstring("name: running\n"))
}

// createUserObjects returns what no step may delete.
func (x migration) createUserObjects(t *testing.T) []*unstructured.Unstructured {
	objects := processed(t, "objects of the user", []byte(`
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rke2-control-plane-my-infrastructure
  labels: {rke2.controlplane.cluster.x-k8s.io/aggregate-to-manager: "true", cluster.x-k8s.io/provider: control-plane-rke2}
---
apiVersion: v1
kind: Secret
metadata: {namespace: rke2-bootstrap-system, name: my-registry}
---
apiVersion: bootstrap.cluster.x-k8s.io/v1beta2
kind: RKE2Config
metadata: {namespace: default, name: server, labels: {cluster.x-k8s.io/control-plane: ""}}
spec: {preRKE2Commands: ["true"]}
---
apiVersion: cluster.x-k8s.io/v1beta2
kind: Machine
metadata: {namespace: default, name: worker}
spec:
  clusterName: running
  bootstrap: {dataSecretName: worker}
  infrastructureRef: {apiGroup: infrastructure.cluster.x-k8s.io, kind: LabMachine, name: worker}
`), nil)
	for _, name := range []string{"running", "empty", "text"} {
		objects = append(objects, released(t, "cluster-template-lab.yaml", variables("default", name))...)
	}
	for _, object := range objects {
		if value, paused := pausedBefore[object.GetName()]; paused && object.GetKind() == "RKE2ControlPlane" {
			object.SetAnnotations(map[string]string{clusterv1.PausedAnnotation: value})
		}
		poll(t, func(ctx context.Context) error { return x.apply(ctx, object.DeepCopy()) })
	}
	for _, object := range x.from.objects {
		if object.GetKind() == "CustomResourceDefinition" {
			objects = append(objects, object)
		}
	}
	return objects
}

// prepares does all steps before the replacement, and the steps of a reader who skips some. CAPRKE2 stays as it is.
func (x migration) prepares(t *testing.T, replace pages.Block) {
	g := NewWithT(t)
	x.site.install(t, x.from.secrets)
	installed := slices.Concat(x.from.objects, x.from.secrets)
	before := x.uids(t, installed)
	x.run(t, x.migrate.Take(t, "Check and save", "--dry-run"))
	out, err := x.paste(replace.Text)
	g.Expect(err).To(HaveOccurred(), "%s without the check of the image:\n%s", replace.Location, out)
	x.run(t, x.migrate.Take(t, "Check and save", "migrate.sh check-image"))
	x.run(t, typed("rm drover.yaml"))
	for _, early := range []pages.Block{replace, x.migrate.Take(t, "Clean up", "migrate.sh clean-up")} {
		out, err := x.paste(early.Text)
		g.Expect(err).To(HaveOccurred(), "%s without Drover's files:\n%s", early.Location, out)
	}
	x.checksAndPauses(t)
	x.stopsAtLaterField(t, x.migrate.Take(t, "Check and save", "check-migration"), replace)
	g.Expect(x.uids(t, installed)).To(Equal(before))
	for _, c := range components {
		g.Expect(x.deployment(t, c).Spec.Replicas).To(HaveValue(BeEquivalentTo(1)))
	}
}

// stopsAtLaterField checks that blocks fail while an object uses a field that only a later release of CAPRKE2 has.
func (x migration) stopsAtLaterField(t *testing.T, blocks ...pages.Block) {
	const (
		schema = `kubectl patch crd rke2configs.bootstrap.cluster.x-k8s.io --type=json ` +
			`-p '[{"op":%q,"path":"/spec/versions/1/schema/openAPIV3Schema/properties/spec/properties/later","value":{"type":"string"}}]'`
		object = `kubectl patch rke2config server --type=merge -o jsonpath={.spec.later} -p '{"spec":{"later":%s}}'`
	)
	g := NewWithT(t)
	x.run(t, typed(fmt.Sprintf(schema, "add")))
	g.Eventually(func() (string, error) { return x.paste(fmt.Sprintf(object, `"used"`)) }).WithTimeout(patience).Should(Equal("used"))
	for _, block := range blocks {
		out, err := x.paste(block.Text)
		g.Expect(err).To(MatchError("exit status 4"), "%s:\n%s", block.Location, out)
		g.Expect(out).To(ContainSubstring("RKE2Config default/server spec.later: Drover has no such field"))
	}
	g.Expect(x.run(t, typed("kubectl get rke2config server -o jsonpath={.spec.later}"))).To(Equal("used"))
	x.run(t, typed(fmt.Sprintf(object, "null")))
	x.run(t, typed(fmt.Sprintf(schema, "remove")))
}

// pauseFails checks that an error in the first of several control planes is not lost.
func (x migration) pauseFails(t *testing.T, pause pages.Block) {
	const failing = `kubectl() { case $1 in get) printf 'a first <none>\na second <none>\n' ;; *) [ "$5" = second ] ;; esac; }`
	out, err := x.paste(failing + "\nexport -f kubectl\n" + pause.Text)
	NewWithT(t).Expect(err).To(MatchError("exit status 1"), out)
}

func (x migration) downloads(t *testing.T) {
	const heading = "Migrate from CAPRKE2"
	x.prints(t, x.migrate.Take(t, heading, "curl"), x.migrate.Take(t, heading, ": OK"))
}

func (x migration) checksAndPauses(t *testing.T) {
	x.downloads(t)
	for _, step := range []string{"migrate.sh show", "migrate.sh save", "--dry-run", "migrate.sh check-image"} {
		x.run(t, x.migrate.Take(t, "Check and save", step))
	}
	x.run(t, x.migrate.Take(t, "Pause", "migrate.sh pause"))
	NewWithT(t).Expect(x.pauses(t)).To(And(HaveLen(3), HaveKeyWithValue("running", "migration")))
}

// finishes does the replacement and all later steps.
func (x migration) finishes(t *testing.T, replace pages.Block) {
	g := NewWithT(t)
	x.run(t, replace)
	x.serves(t, currentVersion)
	objects := droverObjects(t)
	before := x.uids(t, objects)
	x.run(t, x.migrate.Take(t, "Clean up", "migrate.sh clean-up"))
	g.Expect(x.uids(t, objects)).To(Equal(before))
	x.replaced(t, slices.Concat(x.from.objects, x.from.secrets), objects)
	x.unmixed(t, objects)
	x.serves(t, currentVersion)
	x.run(t, x.migrate.Take(t, "End the pause", "migrate.sh resume"))
	g.Expect(x.pauses(t)).To(Equal(pausedBefore))
	x.prints(t, x.migrate.Take(t, "Check the result", "migrate.sh verify"), x.migrate.Take(t, "Check the result", "No Machine"))
}

func (x migration) returns(t *testing.T, install pages.Block) {
	x.run(t, install)
	x.replaced(t, droverObjects(t), x.from.objects)
	x.unmixed(t, x.from.objects)
	g := NewWithT(t)
	g.Expect(x.run(t, x.migrate.Take(t, "Return to CAPRKE2", "returned-at"))).To(ContainSubstring("/server annotated"))
	x.run(t, x.migrate.Take(t, "End the pause", "migrate.sh resume"))
	g.Expect(x.pauses(t)).To(Equal(pausedBefore))
}

// unmixed checks that objects with the same name in both projects have kept nothing that disturbs the new owner.
func (x migration) unmixed(t *testing.T, objects []*unstructured.Unstructured) {
	t.Helper()
	describe := func(object *unstructured.Unstructured) []string {
		parts := []string{object.GetAnnotations()[injectAnnotation]}
		for _, path := range [][]string{{"webhooks"}, {"spec", "ports"}, {"spec", "template", "spec", "volumes"}, {"spec", "template", "spec", "containers"}} {
			items, _, _ := unstructured.NestedSlice(object.Object, path...)
			for _, item := range items {
				fields := item.(map[string]any)
				parts = append(parts, fmt.Sprint(fields["name"], fields["targetPort"], fields["args"]))
			}
		}
		return parts
	}
	for _, object := range objects {
		NewWithT(t).Expect(describe(x.stored(t, object))).To(Equal(describe(object)), identity(object))
	}
}

// pauses returns the annotations of the paused control planes.
func (x migration) pauses(t *testing.T) map[string]string {
	list := &controlplanev1.RKE2ControlPlaneList{}
	NewWithT(t).Expect(x.kube.List(t.Context(), list)).To(Succeed())
	values := map[string]string{}
	for _, controlPlane := range list.Items {
		if value, paused := controlPlane.Annotations[clusterv1.PausedAnnotation]; paused {
			values[controlPlane.Name] = value
		}
	}
	return values
}
