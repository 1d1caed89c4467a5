package teams

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// Clusters of the troubled team, with names that no message of Drover has by itself.
const brokenCanary, hangingCluster, fileCluster = "aardvark", "anteater", "antelope"

var (
	// remoteClusters have the slow bucket. Together they ask for more transfers than a namespace gets.
	remoteClusters = []string{"alpaca", "armadillo"}
	// mockedClusters have no server.
	mockedClusters = append([]string{hangingCluster, fileCluster}, remoteClusters...)
)

// troubledTeam has everything that could hold up another team.
type troubledTeam struct {
	*team
	canary *harness.Cluster
	// unreached is the server in the kubeconfig that names a file.
	hanging, unreached, bucket *mock
	// downloads is the number of downloads that had begun before the other team's work.
	downloads int32
}

// names returns the words that betray the team.
func (a *troubledTeam) names() []string {
	return append([]string{a.name, brokenCanary}, mockedClusters...)
}

// canarySpec has a lower order than all clusters of the other team.
func (a *troubledTeam) canarySpec() harness.Spec { return a.spec(brokenCanary, -10) }

func (a *troubledTeam) apply(ctx context.Context) {
	harness.Create(ctx, a.operator, a.canarySpec().Objects()...)
}

func (a *troubledTeam) awaitClusters(ctx context.Context) {
	a.canary = a.r.CreateFrom(ctx, a.canarySpec(), nil)
}

// createWithoutServers creates a cluster that counts as initialized, and whose endpoint is a mock.
func (a *troubledTeam) createWithoutServers(ctx context.Context, s harness.Spec, endpoint *mock) *harness.Cluster {
	s.Annotations[controlplanev1.InitializedAnnotation] = "true"
	cluster := harness.Object(harness.ClusterKind, s.Name, harness.Fields{
		"controlPlaneRef":      harness.Ref(harness.ControlPlaneKind, s.Name),
		"controlPlaneEndpoint": harness.Fields{"host": endpoint.address.IP.String(), "port": int64(endpoint.address.Port)},
	})
	harness.Create(ctx, a.operator, harness.InNamespace(a.name, cluster, s.PlaneObject())...)
	return &harness.Cluster{Run: a.r, Spec: s}
}

// kubeconfig returns the Secret with which the managers reach a mock.
func (a *troubledTeam) kubeconfig(cluster string, server *mock, login *clientcmdapi.AuthInfo) *corev1.Secret {
	config := clientcmdapi.Config{
		Clusters:       map[string]*clientcmdapi.Cluster{cluster: {Server: "https://" + server.address.String(), CertificateAuthorityData: server.ca}},
		AuthInfos:      map[string]*clientcmdapi.AuthInfo{cluster: login},
		Contexts:       map[string]*clientcmdapi.Context{cluster: {Cluster: cluster, AuthInfo: cluster}},
		CurrentContext: cluster,
	}
	return &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: a.name, Name: cluster + "-kubeconfig", Labels: map[string]string{clusterv1.ClusterNameLabel: cluster}},
		Type:       clusterv1.ClusterSecretType, Data: map[string][]byte{"value": harness.Must(clientcmd.Write(config))},
	}
}

// hangCluster returns when a request of Drover hangs.
func (a *troubledTeam) hangCluster(ctx context.Context) {
	a.r.Note("giving %s a cluster whose API server hangs", a.name)
	a.hanging = startMock(ctx, a.r, hangingAPI)
	harness.Create(ctx, a.r.Management, a.kubeconfig(hangingCluster, a.hanging, &clientcmdapi.AuthInfo{Token: "dummy"}))
	a.createWithoutServers(ctx, a.spec(hangingCluster, -5), a.hanging)
	a.awaitHangingRequest(ctx)
}

// awaitHangingRequest waits for the next request of Drover to the hanging cluster.
func (a *troubledTeam) awaitHangingRequest(ctx context.Context) {
	before := a.hanging.held.Load()
	harness.Require(a.r.WaitFor(ctx, "a request of Drover to "+hangingCluster, func(context.Context) (bool, string, error) {
		return a.hanging.held.Load() > before, "none yet", nil
	}))
}

// nameFile records that the policy denies a kubeconfig of the team. Then the administrator stores it, as if it were
// older than the policy.
func (a *troubledTeam) nameFile(ctx context.Context) {
	a.r.Note("giving %s a kubeconfig that names a file of the manager", a.name)
	a.unreached = startMock(ctx, a.r, hangingAPI)
	secret := a.kubeconfig(fileCluster, a.unreached, &clientcmdapi.AuthInfo{TokenFile: plantFile(ctx, a.r)})
	err := a.operator.Create(ctx, secret.DeepCopy(), client.DryRunAll)
	isDenied := apierrors.IsForbidden(err) || apierrors.IsInvalid(err)
	a.r.Check(a.operator.name, "may write Secrets, but no kubeconfig", isDenied, "%v", err)

	harness.Create(ctx, a.r.Management, secret)
	c := a.createWithoutServers(ctx, a.spec(fileCluster, -5), a.unreached)
	var told string
	c.WaitNone(ctx, "the refusal of "+secret.Name, func(ctx context.Context) []string {
		told = conditions.GetMessage(c.TypedPlane(ctx), controlplanev1.ControlPlaneComponentsHealthyCondition)
		if strings.Contains(told, "Drover refuses Secret "+secret.Name) || a.unreached.requests.Load() > 0 {
			return nil
		}
		return []string{told}
	})
	a.r.Check(fileCluster, "has the refusal in its status", strings.Contains(told, "refuses"), "%s", told)
}

// plantFile puts a file without a secret into the pod of the control-plane manager, and returns its path there.
func plantFile(ctx context.Context, r *harness.Run) string {
	const name = "dummy-token"
	node, scratch := r.ManagerScratch(ctx)
	harness.Require(r.Lab.WriteFile(ctx, node, scratch+name, []byte("dummy")))
	return "/scratch/" + name
}

// breakCanary gives the canary the other team's version, and a mistake. It returns when the new server has failed.
func (a *troubledTeam) breakCanary(ctx context.Context) {
	a.r.Note("giving the canary of %s the version %s, and a command that fails", a.name, harness.VersionNew)
	spec := harness.Fields{"version": harness.VersionNew}
	harness.Mistakes["join"].AddTo(spec)
	harness.Patch(ctx, a.operator, a.canary.PlaneAt(harness.ControlPlaneKind.Version), harness.Fields{"spec": spec})
	a.canary.WaitNone(ctx, "the failure of the new server", a.notStuck)
}

// notStuck lists how the canary differs from one that keeps its slot for a server whose bootstrap has failed.
func (a *troubledTeam) notStuck(ctx context.Context) []string {
	servers := a.canary.ServersAt(ctx, harness.VersionNew)
	if hasSlot := a.canary.HasSlot(ctx); len(servers) != 1 || !hasSlot {
		return []string{fmt.Sprintf("%d new servers, rollout slot %t", len(servers), hasSlot)}
	}
	host := harness.Object(harness.LabMachineKind, servers[0].Spec.InfrastructureRef.Name, nil)
	host.SetNamespace(a.name)
	for _, kind := range []string{"UserDataSucceeded", harness.ExecCondition} {
		if c := harness.Must(a.r.Condition(ctx, host, kind)); c.Status == metav1.ConditionFalse && strings.Contains(c.Reason, "Failed") {
			return nil
		}
	}
	return []string{"the bootstrap of " + servers[0].Name + " has not failed"}
}

// checkStillTroubled records that each trouble has outlasted the work of the other team.
func (a *troubledTeam) checkStillTroubled(ctx context.Context) {
	a.checkDryRuns(ctx)
	a.r.CheckNone(brokenCanary, "is still stuck with the only rollout slot of its fleet", a.notStuck(ctx), "%s", verdictOf(a.canary.TypedPlane(ctx)).Message)
	a.awaitHangingRequest(ctx)
	a.r.Check(hangingCluster, "still hangs", true, "%d requests of Drover got no answer", a.hanging.held.Load())
	requests := a.unreached.requests.Load()
	a.r.Check(fileCluster, "has got no request", requests == 0, "%d requests", requests)
}

// checkViewer records that a viewer learns what the manager has stored about the broken canary.
func (a *troubledTeam) checkViewer(ctx context.Context) {
	var output string
	var waits []controlplanev1.Wait
	// The messages may change while the command runs.
	harness.Require(a.r.WaitFor(ctx, "a steady status of "+brokenCanary, func(look context.Context) (isSteady bool, _ string, err error) {
		err = harness.Attempt(func() {
			waits = a.canary.TypedPlane(look).Status.Waits
			output, _ = a.viewer.shell(ctx, "kubectl drover explain "+brokenCanary)
			isSteady = slices.EqualFunc(waits, a.canary.TypedPlane(ctx).Status.Waits, func(x, y controlplanev1.Wait) bool { return x.Message == y.Message })
		})
		return isSteady && len(waits) > 0, fmt.Sprintf("%d waits", len(waits)), err
	}))
	a.r.Step("%s", output)
	var missing []string
	for _, w := range waits {
		if !strings.Contains(harness.OneLine(output), harness.OneLine(w.Message)) {
			missing = append(missing, w.Message)
		}
	}
	a.r.CheckNone(a.viewer.name, "explain shows the stored waits", missing, "%s", harness.Shorten(waits[0].Message))
}
