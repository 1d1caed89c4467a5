package rotation

import (
	"context"
	"fmt"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/rotations"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// KeysUnsaved is the scenario rotate-encryption-keys-unsaved.
var KeysUnsaved = harness.Scenario{
	Name: "rotate-encryption-keys-unsaved",
	Purpose: "The only server loses power after RKE2 has changed its key file, and before the datastore has the change. RKE2 " +
		"refuses to start, and Drover keeps the Machine. After the remedy of the manual, the rotation ends and no Secret is lost.",
	Setup: harness.Setup{S3: true, PowerLosses: true},
	Play:  playKeysUnsaved,
}

const (
	keysAnnotation = "rke2.io/encryption-config-hash"
	keyFile        = "/var/lib/rancher/rke2/server/cred/encryption-config.json"
	stageFile      = "/var/lib/rancher/rke2/server/cred/encryption-state.json"
)

func playKeysUnsaved(ctx context.Context, r *harness.Run) {
	c := startRotating(ctx, r, oneServer, rotations.EncryptionKeys)
	before, server := c.look(ctx), c.Leader(ctx)
	c.rotateUntilUnsaved(ctx, server)

	r.Note("the host of %s loses power, and boots", server.Name)
	c.Disturb(ctx, server, control.Kill)
	r.Log.Append(timeline.Event{Kind: timeline.FaultBegan, Machine: server.Name, Node: server.Status.NodeRef.Name})
	c.Disturb(ctx, server, control.Boot)
	c.WaitOnHost(ctx, server, "the symptom of the manual", "journalctl -u rke2-server | grep 'encryption-config.json.* newer than datastore'")
	c.WaitForOperator(ctx, "operate/rotation-stuck.md")

	r.Note("moving the key files away, and restarting RKE2")
	harness.Must(r.Script(ctx, server.Spec.InfrastructureRef.Name,
		fmt.Sprintf("mv %s %s /var/lib/rancher/ && systemctl restart --no-block rke2-server", keyFile, stageFile)))
	c.WaitOnHost(ctx, server, "RKE2", "systemctl is-active rke2-server")
	r.Log.Append(timeline.Event{Kind: timeline.FaultEnded, Machine: server.Name, Node: server.Status.NodeRef.Name})

	c.waitRotated(ctx, plainRotation)
	rotations.CheckRotated(ctx, c.Cluster, plainRotation, c.subject, before)
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	c.CheckNothingLeft(ctx)
	c.endRotations(ctx)
}

// rotateUntilUnsaved returns when only the key file lacks the previous key. RKE2 writes the file, the Node and the
// datastore in this order, and stops at an error (k3s: reencryptAndRemoveKey). So a refused write of the Node holds that moment.
func (c *rotating) rotateUntilUnsaved(ctx context.Context, server *clusterv1.Machine) {
	guard := c.GuardNodes(ctx, "keep-keys-unsaved", admissionv1.Update, admissionv1.Validation{
		Expression: fmt.Sprintf("!object.metadata.annotations[%q].startsWith('reencrypt_finished')", keysAnnotation),
	})
	c.createRotation(ctx, plainRotation)
	c.waitForCall(ctx, plainRotation, c.subject.Rounds)
	c.WaitOnHost(ctx, server, "a key file with one key", fmt.Sprintf(`[ "$(grep -o '"secret":' %s | wc -l)" = 1 ]`, keyFile))
	harness.Require(c.Workload.Delete(ctx, guard), "delete the policy")
}
