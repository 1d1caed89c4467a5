package drift

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
)

const (
	smallQuota = "quota-backend-bytes=33554432"
	// restartPause is the time that `explain` gives each restart.
	restartPause = 2 * time.Minute
)

// EtcdFull is the scenario etcd-full.
var EtcdFull = harness.Scenario{
	Name: "etcd-full",
	Purpose: "A webhook for Secrets is down during a change in place, and `explain` names the webhook. Then live data fill etcd of " +
		"the only server. The steps of `explain` raise the quota, and no Machine is deleted.",
	WithoutModel: true,
	Plugin:       true,
	Play:         func(ctx context.Context, r *harness.Run) { playFull(ctx, r, 1) },
}

// EtcdFullOfThree is the scenario etcd-full-three.
var EtcdFullOfThree = harness.Scenario{
	Name:         "etcd-full-three",
	Purpose:      "The steps of `etcd-full` with three servers, whose members disarm only their own alarms.",
	WithoutModel: true,
	Plugin:       true,
	Play:         func(ctx context.Context, r *harness.Run) { playFull(ctx, r, 3) },
}

func playFull(ctx context.Context, r *harness.Run, count int) {
	c, checkData := begin(ctx, r, harness.Spec{Name: "full", Servers: count, MaxSurge: 1, InPlace: changes.RequireInPlace})
	machines, servers := harness.Must(c.MachineIdentities(ctx)), harness.Must(c.Servers(ctx))
	changeBesideWebhook(ctx, c)
	checkData()

	fill(ctx, c)
	output := awaitExplanation(ctx, c, "Cause ", "etcd is full")
	argument := regexp.MustCompile(`quota-backend-bytes=\d+`).FindString(output)
	setEtcdArgument(ctx, c, argument)
	wait := c.AwaitWait(ctx, "require_healthy_control_plane")
	r.Check("control plane", "advises no deletion", !strings.Contains(harness.Text(wait), "DeleteMachine") && strings.Contains(harness.Text(wait), "quota"),
		"%s", harness.Text(wait))

	commands := wayOut(awaitExplanation(ctx, c, "Cause ", "etcd is full"), "etcd is full", 3)
	for _, m := range servers {
		c.OnServer(ctx, &m, commands[0])
	}
	for restarts := 0; ; restarts++ {
		output := explain(ctx, c)
		i := slices.IndexFunc(servers, func(m clusterv1.Machine) bool { return strings.Contains(output, "of Machine "+m.Name+" has the alarm") })
		if i < 0 {
			break
		}
		if restarts == 2*count {
			harness.Require(fmt.Errorf("the alarm outlasts %d restarts: %s", restarts, output))
		}
		r.Note("on %s: %s", servers[i].Name, commands[1])
		c.OnServer(ctx, &servers[i], commands[1])
		harness.Require(await.Duration(ctx, restartPause))
	}
	awaitUpToDate(ctx, c)
	for _, m := range servers {
		c.OnServer(ctx, &m, commands[2]+" && systemctl restart rke2-server && grep -x '"+strings.Replace(argument, "=", ": ", 1)+"' /var/lib/rancher/rke2/server/db/etcd/config")
	}
	checkData()
	c.CheckMachines(ctx, "none was deleted or created", machines)
}

// changeBesideWebhook sets a small quota in place, while a webhook for Secrets is down.
func changeBesideWebhook(ctx context.Context, c *harness.Cluster) {
	const name = "secrets.policy.example.com"
	webhook := &admissionv1.ValidatingWebhookConfiguration{ObjectMeta: metav1.ObjectMeta{Name: "down"}, Webhooks: []admissionv1.ValidatingWebhook{{
		Name: name, AdmissionReviewVersions: []string{"v1"}, SideEffects: new(admissionv1.SideEffectClassNone),
		ClientConfig: admissionv1.WebhookClientConfig{URL: new("https://127.0.0.1:1/")},
		Rules: []admissionv1.RuleWithOperations{{
			Operations: []admissionv1.OperationType{admissionv1.Create},
			Rule:       admissionv1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"secrets"}},
		}},
	}}}
	harness.Create(ctx, c.Workload, webhook)
	c.WaitNone(ctx, "the webhook to take effect", func(ctx context.Context) []string {
		if c.Workload.Create(ctx, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceDefault, Name: "probe"}}, client.DryRunAll) == nil {
			return []string{"not yet"}
		}
		return nil
	})
	setEtcdArgument(ctx, c, smallQuota)
	// The content of a file reaches the host in a Secret.
	c.PatchPlane(ctx, changes.Setting(1).Spec())
	awaitExplanation(ctx, c, "can't call the webhook "+name)
	harness.Require(c.Workload.Delete(ctx, webhook))
	awaitUpToDate(ctx, c)
}

func setEtcdArgument(ctx context.Context, c *harness.Cluster, argument string) {
	c.Run.Note("setting %s", argument)
	c.PatchPlane(ctx, harness.Fields{"serverConfig": harness.Fields{"etcd": harness.Fields{"customConfig": harness.Fields{"extraArgs": []any{argument}}}}})
}

func awaitUpToDate(ctx context.Context, c *harness.Cluster) {
	c.WaitNone(ctx, "up-to-date servers", func(ctx context.Context) []string {
		plane := c.TypedPlane(ctx)
		if verdict := harness.Text(plane.Status.Verdict); plane.Status.ObservedGeneration != plane.Generation || !strings.Contains(verdict, "Settled") {
			return []string{verdict}
		}
		return nil
	})
}

// fill creates ConfigMaps until etcd refuses them.
func fill(ctx context.Context, c *harness.Cluster) {
	c.Run.Note("filling etcd")
	for i := range 200 {
		err := c.Workload.Create(ctx, &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceDefault, Name: fmt.Sprint("fill-", i)},
			Data:       map[string]string{"data": strings.Repeat("x", 900<<10)},
		})
		if err != nil && strings.Contains(err.Error(), "database space exceeded") {
			return
		}
	}
	harness.Require(fmt.Errorf("etcd accepts far more than %s", smallQuota))
}
