package rotation

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/collections"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	engine "github.com/drover-project/drover/internal/plan/worker"
	"github.com/drover-project/drover/internal/restart"
)

func TestWorkersGetTheirOwnToken(t *testing.T) {
	for _, c := range []struct {
		what    model.RotationSubject
		adopted bool
		// managed is the token of the hosts with a Machine or a pool. No worker restarts without managed.
		managed string
	}{
		{model.Certificates, false, "agent token"}, {model.Certificates, true, "token"},
		{model.Token, true, rotatedToken}, {model.Token, false, ""}, {model.EncryptionKeys, true, ""},
	} {
		t.Run(fmt.Sprint(c.what, c.adopted), func(t *testing.T) {
			w := newWorkerWorld(t, c.what)
			if !c.adopted {
				w.ControlPlane.Annotations[controlplanev1.FirstServerByAnnotation] = controlplanev1.FirstServerByDrover
			}
			w.addWorkers("a")
			w.addPool("pool", "b")
			w.addNode("c", func(n *corev1.Node) { n.Annotations["rke2.io/node-args"] = `["agent","--data-dir","/mine"]` })
			if c.managed == "" {
				w.completes()
				w.Expect(w.lists).To(BeZero())
				return
			}
			certificates := fmt.Sprint(c.what == model.Certificates)
			hosts := map[string][]string{
				"a": {"/data/a", "v1.36.3+rke2r2", c.managed, certificates}, "b": {"/data/pool", "v1.36.3+rke2r2", c.managed, certificates},
				"c": {"/mine", "v1.36.3+rke2r1", "", "false"},
			}
			if c.what == model.Token { // a stranger may have joined c with the leaked token
				delete(hosts, "c")
				w.Expect(w.run().Reason).To(And(ContainSubstring("c (no Machine)"), ContainSubstring("Delete the Nodes that you don't know")))
				w.Expect(w.prepared).NotTo(HaveKey("c"))
			}
			w.completes(slices.Sorted(maps.Keys(hosts))...)
			for node, want := range hosts {
				files := w.prepared[node]
				_, removes := files["certificates"]
				w.Expect([]string{files["data-dir"], files["to"], files["token"], fmt.Sprint(removes)}).To(Equal(want))
				w.Expect(files).To(And(HaveKeyWithValue("service", "agent"), HaveKeyWithValue("from", files["to"])))
				w.Expect(w.node(node).Annotations).To(HaveKeyWithValue(controlplanev1.RotatedAnnotation, "id-1"))
			}
			w.Expect(w.lists).To(Equal(1))
		})
	}
}

func TestWorkersRestartOnceIfTheManagerCrashesAfterEachWrite(t *testing.T) {
	w := newWorkerWorld(t, model.Certificates)
	w.addWorkers("a", "b")
	crash := errors.New("crash")
	w.After = func(string, client.Object) error { return crash }
	for range 40 {
		if _, err := w.reconcile(); err != nil {
			w.Expect(err).To(MatchError(crash))
			w.startManager()
		}
	}
	w.completes("a", "b")
}

func TestNoWorkerRestartsWithoutARecord(t *testing.T) {
	w := newWorkerWorld(t, model.Certificates)
	w.addWorkers("a")
	_, err := w.reconcile()
	w.Expect(err).NotTo(HaveOccurred())
	_, err = w.reconcile() // sends the token
	w.Expect(err).NotTo(HaveOccurred())
	w.hostsWork()
	r, conflict := w.stored, errors.New("conflict")
	w.Expect(w.workers.Drive(w.ctx, w.s, &r, func() error { return conflict })).To(MatchError(conflict))
	w.hostsWork()
	w.Expect(w.restarted).To(BeEmpty())
	w.Expect(r).To(Equal(w.stored))
}

func TestNextWorkerWaitsForTheResultAndAReadyNode(t *testing.T) {
	w := newWorkerWorld(t, model.Token)
	w.addWorkers("a", "b")
	w.annotate("b", clusterv1.MachineSkipRemediationAnnotation, "mine")
	w.answers["a switch"], w.answers["a read"] = "", "Succeeded\nThe agent keeps its token."
	w.Expect(w.run().Value).To(Equal(model.RotatingWorkers{Left: 2, Node: "a", Busy: true}))
	w.Expect(w.machine("a").Annotations).To(And(HaveKey(clusterv1.MachineSkipRemediationAnnotation), HaveKeyWithValue(controlplanev1.RotationAnnotation, "audit")))
	w.now = w.now.Add(time.Hour)
	w.Expect(w.run().Value.Problem).To(HavePrefix("the restart does not end"))

	w.setReady("a", corev1.ConditionFalse)
	for _, pod := range w.pods() {
		w.Expect(w.Workload.Delete(w.ctx, &pod)).To(Succeed())
	}
	w.run()
	w.now = w.now.Add(time.Hour)
	w.Expect(w.run().Value.Problem).To(HavePrefix("the Node is not Ready after the restart"))
	w.Expect(w.restarted).To(Equal([]string{"a"}))
	w.setReady("a", corev1.ConditionTrue)
	w.completes("a", "b")
	w.Expect(w.events.Events).To(Receive(HaveSuffix("Node a has restarted: The agent keeps its token.")))
	w.Expect(w.machine("b").Annotations).To(HaveKeyWithValue(clusterv1.MachineSkipRemediationAnnotation, "mine"))
}

func TestHealthyWorkersGoFirst(t *testing.T) {
	const mistyped = "that fails: 404. Correct the MachineDeployment"
	// A failure of the restart itself has no kind.
	kinds := map[string]model.WaitCause{
		"Node a is not Ready": model.CausePrerequisite, "Node a is cordoned": model.CausePrerequisite, mistyped: model.CausePrerequisite,
		"Machine a is paused": model.CauseHold, "MachineDeployment md-a is paused": model.CauseHold,
		"Machine a is being deleted": model.CauseWork, "Machine a has a change in place": model.CauseWork,
	}
	for cause, spoil := range map[string]func(*workerWorld){
		"Node a is not Ready": func(w *workerWorld) { w.setReady("a", corev1.ConditionUnknown) },
		"Node a is cordoned": func(w *workerWorld) {
			node := w.node("a")
			node.Spec.Unschedulable = true
			w.Expect(w.Workload.Update(w.ctx, node)).To(Succeed())
		},
		"Machine a is paused": func(w *workerWorld) { w.annotate("a", clusterv1.PausedAnnotation, "") },
		"MachineDeployment md-a is paused": func(w *workerWorld) {
			w.Create(w.Management, &clusterv1.MachineDeployment{ObjectMeta: w.meta("md-a"), Spec: clusterv1.MachineDeploymentSpec{Paused: new(true)}})
		},
		"Machine a is being deleted": func(w *workerWorld) {
			m := w.machine("a")
			m.Finalizers = []string{clusterv1.MachineFinalizer}
			w.Expect(errors.Join(w.Management.Update(w.ctx, m), w.Management.Delete(w.ctx, m))).To(Succeed())
		},
		mistyped: func(w *workerWorld) {
			w.annotate("a", controlplanev1.ChangeAnnotation, `{"id":"x","step":"Prepare","state":"Blocked","message":"404"}`)
		},
		"Machine a has a change in place":  func(w *workerWorld) { w.annotate("a", clusterv1.UpdateInProgressAnnotation, "") },
		"is tried again: The disk is full": func(w *workerWorld) { w.answers["a prepare"] = "Blocked\nThe disk is full." },
		"refuses the task's pod for Node a": func(w *workerWorld) {
			w.Calls = func(_ string, obj client.Object) error {
				if pod, ok := obj.(*corev1.Pod); ok && pod.Spec.NodeName == "a" {
					return apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, pod.Name, errors.New("policy"))
				}
				return nil
			}
		},
	} {
		t.Run(cause, func(t *testing.T) {
			w := newWorkerWorld(t, model.Certificates)
			w.addWorkers("a", "b")
			w.workers.Observe(w.ctx, w.s, &w.stored)
			spoil(w)
			w.Expect(w.run().Value).To(And(HaveField("Left", 1), HaveField("Node", "a"), HaveField("Busy", false), HaveField("Cause", kinds[cause]),
				HaveField("Problem", And(ContainSubstring(cause), ContainSubstring("node a "+controlplanev1.SkipRotationAnnotation)))))
			w.Expect(restart.Claimant(w.machine("a"))).To(BeEmpty())
			w.skip("a")
			w.completes("b")
		})
	}
}

func TestBlockedWorkerIsTriedAgain(t *testing.T) {
	w := newWorkerWorld(t, model.Certificates)
	w.addWorkers("a", "b")
	w.answers["a prepare"] = ""
	w.run()
	w.now = w.now.Add(engine.PrepareTime)
	w.Expect(w.run().Value.Problem).To(ContainSubstring("has not ended the preparation in time"))
	clear(w.answers)
	w.Expect(w.run().Value.Left).To(Equal(1))
	w.now = w.now.Add(engine.RetryTime)
	w.completes("b", "a")
}

func TestCommonCauseIsNotTriedOnAllWorkers(t *testing.T) {
	w := newWorkerWorld(t, model.Certificates)
	for i := range maxGivenUp + 2 {
		w.addNode(fmt.Sprint("w", i))
		w.answers[fmt.Sprint("w", i, " prepare")] = "Blocked\nThe host lacks the command tar."
	}
	w.run()
	w.Expect(w.run().Value.Problem).To(ContainSubstring("lacks the command tar"))
	w.Expect(w.prepared).To(HaveLen(maxGivenUp))
}

func TestUpdateDuringThePreparationGoesFirst(t *testing.T) {
	w := newWorkerWorld(t, model.Certificates)
	w.addWorkers("a")
	w.answers["a prepare"] = ""
	w.run()
	w.annotate("a", clusterv1.UpdateInProgressAnnotation, "")
	w.run()
	w.Expect(restart.Claimant(w.machine("a"))).To(BeEmpty())
	w.Expect(w.pods()).To(BeEmpty())
	w.Expect(w.restarted).To(BeEmpty())
}

func TestFailedWorkerStopsTheRotation(t *testing.T) {
	for name, c := range map[string]struct {
		wayOut    func(*workerWorld)
		restarted []string
	}{
		"repair": {func(w *workerWorld) {
			w.setReady("a", corev1.ConditionTrue)
			w.Expect(w.run().Value.Problem).NotTo(BeEmpty())
			w.now = w.now.Add(engine.RecoveryTime)
		}, []string{"a", "a", "b"}},
		"skip": {func(w *workerWorld) { w.skip("a") }, []string{"a", "b"}},
		"delete": {func(w *workerWorld) {
			w.Expect(errors.Join(w.Management.Delete(w.ctx, w.machine("a")), w.Workload.Delete(w.ctx, w.node("a")))).To(Succeed())
		}, []string{"a", "b"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorkerWorld(t, model.Certificates)
			w.addWorkers("a", "b")
			w.answers["a switch"] = "Failed\nRKE2 was not healthy."
			w.run()
			w.setReady("a", corev1.ConditionFalse)
			w.now = w.now.Add(time.Hour)
			w.Expect(w.run().Value).To(And(HaveField("Busy", true), HaveField("Problem", HavePrefix("the restart has failed: RKE2 was not healthy. If"))))
			w.Expect(w.machine("a").Annotations).To(HaveKey(clusterv1.MachineSkipRemediationAnnotation))
			w.Expect(w.pods()).To(BeEmpty())
			clear(w.answers)
			c.wayOut(w)
			w.completes(c.restarted...)
		})
	}
}

func TestNewAndForeignNodesDoNotRestart(t *testing.T) {
	w := newWorkerWorld(t, model.Certificates)
	w.addWorkers("a")
	w.addNode("win", func(n *corev1.Node) { n.Status.NodeInfo.OperatingSystem = "windows" })
	w.addNode("cloud", func(n *corev1.Node) { n.Labels = map[string]string{"type": "virtual-kubelet"} })
	w.addNode("other", func(n *corev1.Node) { n.Status.NodeInfo.KubeletVersion = "v1.36.3" })
	w.stored.Step = model.RotationRestart
	w.Expect(w.workers.Drive(w.ctx, w.s, &w.stored, nil)).To(Succeed())
	w.addWorkers("new")
	w.now, w.stored.Step = w.now.Add(time.Hour), model.RotationWorkers
	w.completes("a")
	const leftOut = "leaves out the Nodes cloud (virtual), other (no RKE2), win (Windows). These Nodes keep their certificates"
	w.Expect(w.run().Reason).To(ContainSubstring(leftOut))
	w.Expect(w.events.Events).To(And(Receive(ContainSubstring(leftOut)), BeEmpty()))
}

func TestUnreachableWorkersAreUnknown(t *testing.T) {
	w := newWorkerWorld(t, model.Certificates)
	w.Connected = false
	w.Expect(w.workers.Observe(w.ctx, w.s, &w.stored)).To(And(HaveField("Known", false), HaveField("Reason", ContainSubstring("no connection"))))
}

func TestSupersededRotationLeavesNoClaim(t *testing.T) {
	w := newWorkerWorld(t, model.Certificates)
	w.addWorkers("a")
	w.Expect(w.workers.Drive(w.ctx, w.s, nil, nil)).To(Succeed())
	w.answers["a switch"] = ""
	w.run()
	w.Expect(w.machine("a").Annotations).To(HaveLen(2))
	w.Expect(w.workers.Drive(w.ctx, w.s, nil, nil)).To(Succeed())
	w.Expect(w.machine("a").Annotations).To(BeEmpty())
}

func TestJoiningWorkersDelayASharedToken(t *testing.T) {
	w := newWorkerWorld(t, model.Token)
	w.addWorkers("a", "without-data")
	w.addPool("full", "b")
	waiting := &clusterv1.MachinePool{ObjectMeta: w.meta("waiting"), Spec: clusterv1.MachinePoolSpec{ClusterName: "c"}}
	waiting.Spec.Template.Spec = w.addConfig("waiting")
	w.Create(w.Management, waiting)
	w.Expect(w.workers.Problem(w.ctx, w.s, model.Token)).To(BeEmpty())

	w.addPool("growing")
	w.nameNode("a", "")
	m := w.machine("a")
	m.Spec.Bootstrap.DataSecretName = new("a")
	w.Expect(w.Management.Update(w.ctx, m)).To(Succeed())
	w.Expect(w.workers.Problem(w.ctx, w.s, model.Token)).To(ContainSubstring(": Machine a, MachinePool growing. "))
	w.Expect(w.workers.Problem(w.ctx, w.s, model.Certificates)).To(BeEmpty())

	config := &bootstrapv1.RKE2Config{}
	w.Expect(w.Management.Get(w.ctx, client.ObjectKey{Namespace: m.Namespace, Name: "full"}, config)).To(Succeed())
	conditions.Set(config, metav1.Condition{Type: bootstrapv1.ReadyCondition, Status: metav1.ConditionFalse, Reason: "NotReady", Message: "Secret file is missing"})
	w.Expect(w.Management.Update(w.ctx, config)).To(Succeed())
	w.Expect(w.workers.Problem(w.ctx, w.s, model.Token)).To(And(HavePrefix("RKE2Config full can't renew its data"), HaveSuffix("Secret file is missing")))
	config.Annotations = map[string]string{clusterv1.PausedAnnotation: ""}
	w.Expect(w.Management.Update(w.ctx, config)).To(Succeed())
	w.Expect(w.workers.Problem(w.ctx, w.s, model.Token)).To(HavePrefix("RKE2Config full is paused"))

	w.ControlPlane.Annotations[controlplanev1.FirstServerByAnnotation] = controlplanev1.FirstServerByDrover
	w.Expect(w.workers.Problem(w.ctx, w.s, model.Token)).To(BeEmpty())
}

// withServer gives the cluster a server whose supervisor accepts firstToken.
func (w *workerWorld) withServer(t *testing.T, version string) {
	servers := newCallWorld(t, 1, aescbc)
	server := servers.scope.Machines["a"]
	server.Spec.Version, server.Status.NodeRef.Name = version, "n0"
	w.s.Machines, w.workers.Connector = collections.FromMachines(server), servers.caller.Connector
	w.setToken(firstToken)
}

func (w *workerWorld) setToken(token string) {
	secret := &corev1.Secret{}
	w.Expect(w.Management.Get(w.ctx, client.ObjectKey{Namespace: w.Cluster.Namespace, Name: "c-token"}, secret)).To(Succeed())
	secret.Data[secrets.ValueKey] = []byte(token)
	w.Expect(w.Management.Update(w.ctx, secret)).To(Succeed())
}

func TestWorkerKeepsItsCertificatesIfTheTokenWasReverted(t *testing.T) {
	w := newWorkerWorld(t, model.Certificates)
	w.withServer(t, "v1.36.3+rke2r1")
	w.addWorkers("w")
	w.setToken("former")
	w.Expect(w.run().Value.Problem).To(ContainSubstring("RKE2 refuses the token in Secret c-token"))
	w.Expect(w.prepared).To(BeEmpty())

	w.setToken(firstToken)
	w.now = w.now.Add(engine.RetryTime)
	w.completes("w")
}

// The update waits for the upgrade of the servers, and that upgrade waits for the rotation.
func TestUpdateThatWaitsForTheServersDelaysNoRestart(t *testing.T) {
	for server, restarted := range map[string][]string{"v1.35.3+rke2r1": {"w"}, "v1.36.0+rke2r1": nil} {
		w := newWorkerWorld(t, model.Certificates)
		w.withServer(t, server)
		w.addWorkers("w")
		w.annotate("w", clusterv1.UpdateInProgressAnnotation, "")
		w.run()
		w.Expect(w.restarted).To(Equal(restarted), server)
	}
}
