package gitops

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/verdict"
)

const previous, next, bad = "v1.36.2+rke2r1", "v1.36.3+rke2r1", "v1.36.4+rke2r1"

func TestEveryVersionOfAControlPlaneHasATrueVerdict(t *testing.T) {
	for apiVersion := range controlPlanes {
		t.Run(apiVersion, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)

			t.Log("creation, with a template that arrives late")
			w.applySpec(apiVersion, previous, "small")
			w.inProgress("Drover has not observed the control plane yet")
			cluster := w.cluster()
			w.inProgress("infrastructure of the Cluster is not provisioned")
			w.provision(cluster)
			w.inProgress("TestMachineTemplate/small does not exist")
			w.template("small")
			w.pass(0)
			first := w.start(joined)
			w.inProgress("MachinesReady is Unknown")
			w.ready(first)
			w.current()

			t.Log("a change during a pause and a hold")
			w.patch(w.controlPlane(), `{"metadata":{"annotations":{%q:"",%q:"review"}}}`, clusterv1.PausedAnnotation, controlplanev1.HoldRolloutAnnotation)
			w.until(status.CurrentStatus, "Suspended", "", status.CurrentStatus)
			w.applySpec(apiVersion, next, "small")
			w.until(status.InProgressStatus, "Suspended", "latest observed generation")
			w.patch(w.controlPlane(), `{"metadata":{"annotations":{%q:null}}}`, clusterv1.PausedAnnotation)
			w.until(status.InProgressStatus, "Suspended", "rollouts are held")
			w.patch(w.controlPlane(), `{"metadata":{"annotations":{%q:null}}}`, controlplanev1.HoldRolloutAnnotation)

			t.Log("the rollout lasts until the previous Machine is gone, and fails while its host remains")
			w.ready(w.start(joined))
			w.inProgress("1 desired, 2 current, 1 up-to-date; Machine " + first.Name + " is released")
			w.pass(5 * time.Minute)
			w.needsOperator()
			w.pass(verdict.StallAfterRetries)
			w.until(status.FailedStatus, "Degraded", "its host is being deleted")
			w.finish(first)
			w.until(status.CurrentStatus, "Healthy", "", status.FailedStatus)

			t.Log("a server that does not start")
			w.applySpec(apiVersion, bad, "small")
			stuck := w.start(late)
			w.inProgress("rke2-server has not started")
			w.needsOperator()
			w.pass(verdict.StallAfterRetries)
			w.until(status.FailedStatus, "Degraded", "set the spec back")

			t.Log("the revert")
			ahead.Delete(w.namespace)
			w.applySpec(apiVersion, next, "small")
			w.inProgress("Machine " + stuck.Name + " is released")
			w.finish(stuck)
			w.current()

			w.Expect(api.Delete(t.Context(), w.controlPlane())).To(Succeed())
			w.until(status.TerminatingStatus, "Progressing", "", status.CurrentStatus)
		})
	}
}

func TestNewSnapshotsAndOperationsAreInProgress(t *testing.T) {
	w := newWorld(t)
	for kind, spec := range map[string]string{
		"RKE2Snapshot": "{clusterName: demo}", "RKE2Restore": "{clusterName: demo, source: {newestMember: {}}}", "RKE2Rotation": "{clusterName: demo, what: Token}",
	} {
		result, err := status.Compute(w.apply("{apiVersion: controlplane.cluster.x-k8s.io/v1beta2, kind: %s, metadata: {name: demo}, spec: %s}", kind, spec))
		w.Expect(err).NotTo(HaveOccurred())
		w.Expect(result.Status).To(Equal(status.InProgressStatus), kind)
	}
}
