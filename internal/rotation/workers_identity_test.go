package rotation

import (
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/model"
	engine "github.com/drover-project/drover/internal/plan/worker"
)

func (w *workerWorld) addCopy(name, of string) {
	w.addNode(name, func(n *corev1.Node) { n.Spec.ProviderID = "lab://" + of })
}

func (w *workerWorld) nameNode(machine, node string) {
	m := w.machine(machine)
	m.Status.NodeRef.Name = node
	w.Expect(w.Management.Status().Update(w.ctx, m)).To(Succeed())
}

// listInPool gives the pool the host of a Node, and the Nodes of its status.
func (w *workerWorld) listInPool(host string, named ...string) {
	pool := &clusterv1.MachinePool{}
	w.Expect(w.Management.Get(w.ctx, client.ObjectKey{Namespace: w.Cluster.Namespace, Name: "pool"}, pool)).To(Succeed())
	pool.Spec.ProviderIDList, pool.Status.NodeRefs = []string{"lab://" + host}, nil
	for _, name := range named {
		pool.Status.NodeRefs = append(pool.Status.NodeRefs, corev1.ObjectReference{Name: name})
	}
	w.Expect(w.Management.Update(w.ctx, pool)).To(Succeed())
}

func TestCopiedProviderIDGetsNoToken(t *testing.T) {
	for name, c := range map[string]struct {
		setUp     func(*workerWorld)
		restarted []string
		named     string
	}{
		"of a Machine": {func(w *workerWorld) { w.addWorkers("w") }, []string{"w"}, "z"},
		"of a Machine whose Node is gone": {func(w *workerWorld) {
			w.addWorkers("w")
			w.Expect(w.Workload.Delete(w.ctx, w.node("w"))).To(Succeed())
		}, nil, "z"},
		"of a pool":                     {func(w *workerWorld) { w.addPool("pool", "w"); w.listInPool("w", "w") }, nil, "w, z"},
		"of a pool that names the copy": {func(w *workerWorld) { w.addPool("pool", "w"); w.listInPool("w", "z") }, nil, "w, z"},
		"of the Machine of a pool": {func(w *workerWorld) {
			w.addPool("pool", "w")
			w.listInPool("w", "z")
			w.Create(w.Management, &clusterv1.Machine{ObjectMeta: w.meta("m"), Spec: clusterv1.MachineSpec{ProviderID: "lab://w"}})
			w.nameNode("m", "w")
		}, []string{"w"}, "z"},
	} {
		// The workers of an adopted cluster also get the token of the servers with new certificates.
		for _, what := range []model.RotationSubject{model.Token, model.Certificates} {
			t.Run(name+" "+string(what), func(t *testing.T) {
				w := newWorkerWorld(t, what)
				c.setUp(w)
				w.addCopy("z", "w")
				for _, other := range []string{"a", "b", "c"} {
					w.addNode(other, func(n *corev1.Node) { n.Status.NodeInfo.OperatingSystem = "windows" })
				}
				w.completes(c.restarted...)
				w.Expect(w.prepared).To(HaveLen(len(c.restarted)))
				w.Expect(w.run().Reason).To(HaveSuffix("a stranger may have joined them: " + c.named))
			})
		}
	}
}

// After a move, only the provider ID connects a Node with its Machine or pool.
func TestTokenWaitsForTheNameOfTheNode(t *testing.T) {
	w := newWorkerWorld(t, model.Token)
	w.addWorkers("a")
	w.nameNode("a", "")
	w.addCopy("a-copy", "a")
	w.addPool("pool", "b")
	w.listInPool("b")
	w.Expect(w.run().Value).To(And(HaveField("Left", 3), HaveField("Problem", HavePrefix("the status of Machine a does not name the Node"))))
	w.Expect(w.prepared).To(BeEmpty())

	w.nameNode("a", "a")
	w.Expect(w.run().Value).To(And(HaveField("Left", 1), HaveField("Problem", HavePrefix("the status of MachinePool pool does not name the Node"))))
	w.listInPool("b", "b")
	w.completes("a", "b")
}

func TestRefusedExecIsNamedAndTriedAgain(t *testing.T) {
	w := newWorkerWorld(t, model.Token)
	w.addWorkers("a")
	w.execs.Refuse("a policy")
	w.Expect(w.run().Value.Problem).To(And(ContainSubstring("failed to send the token to the task's pod on Node a"), ContainSubstring("a policy")))
	w.Expect(w.pods()).To(BeEmpty())
	w.execs.Refuse("")
	w.now = w.now.Add(engine.RetryTime)
	w.completes("a")
}
