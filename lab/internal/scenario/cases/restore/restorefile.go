package restore

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
)

// createWithSnapshot creates a cluster with one server, some data and a snapshot in the S3 service. What was written
// after the snapshot is not in the file.
func createWithSnapshot(ctx context.Context, r *harness.Run, name string) (*harness.Cluster, string) {
	backups := restores.KeepBackups(ctx, r)
	c := r.Create(ctx, harness.Spec{Name: name, Servers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 30, Backups: backups})
	harness.Require(restores.WriteMarker(ctx, c, "before"))
	file := saveSnapshot(ctx, c, "scenario")
	harness.Require(restores.WriteMarker(ctx, c, "after"))
	return c, file
}

// WrongToken is the scenario restore-wrong-token.
var WrongToken = harness.Scenario{
	Name: "restore-wrong-token",
	Purpose: "Neither the token of a cluster nor a kept token opens the snapshot: nothing is deleted, and the restore goes on " +
		"with the right token.",
	Setup: harness.Setup{S3: true},
	Play:  playRestoreWrongToken,
}

func playRestoreWrongToken(ctx context.Context, r *harness.Run) {
	c, file := createWithSnapshot(ctx, r, "token")
	before := harness.Must(c.MachineIdentities(ctx))
	kept := restores.CheckTokenKept(ctx, c)
	token := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: harness.Namespace, Name: c.Spec.Name + "-token"}}
	harness.Patch(ctx, r.Management, token, harness.Fields{"data": harness.Fields{"value": []byte("another")}})
	harness.Require(r.Management.Delete(ctx, kept), "delete the kept token")
	order := restores.Create(ctx, r, c.Spec, "back", restores.FileSource(file))
	refused := order.WaitFor(ctx, "SnapshotVerified", metav1.ConditionFalse)
	r.Check("restore", "waits, and names the Secret for the token", refused.Reason == "VerificationFailed" && strings.Contains(refused.Message, kept.Name),
		"%s: %s", refused.Reason, refused.Message)
	c.CheckMachines(ctx, "none is deleted or created", before)
	r.Check("data", "are served", restores.WriteMarker(ctx, c, "during") == nil, "a write after the failure")

	r.Note("creating Secret %s with the right token, as the message advises", kept.Name)
	harness.Create(ctx, r.Management, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: harness.Namespace, Name: kept.Name}, Data: map[string][]byte{"value": kept.Data["value"]},
	})
	order.WaitFor(ctx, "SnapshotVerified", metav1.ConditionTrue)
	c.CheckMachines(ctx, "none is deleted before the loss is accepted", before)
	order.AcceptLoss(ctx)
	order.ExpectEnd(ctx, "Completed")
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	restores.CheckKept(ctx, c, "data")
	harness.Require(r.Management.Get(ctx, client.ObjectKeyFromObject(token), token), "read the token")
	r.Check("token", "is that of the data", slices.Equal(token.Data["value"], kept.Data["value"]), "Secret %s", token.Name)
	c.CheckMembers(ctx)
}

// saveSnapshot has a server save a snapshot, which goes to the S3 service, and returns the name of the file.
func saveSnapshot(ctx context.Context, c *harness.Cluster, name string) string {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	server := harness.Must(c.Servers(ctx))[0].Spec.InfrastructureRef.Name
	out := harness.Must(c.Run.Script(ctx, server, "rke2 etcd-snapshot save --name "+name))
	found := saved.FindStringSubmatch(out)
	if found == nil {
		harness.Require(fmt.Errorf("rke2 etcd-snapshot save: %s", harness.OneLine(out)))
	}
	c.Run.Note("saved the snapshot %s", found[1])
	return found[1]
}

// saved matches the line in which rke2 names a new snapshot.
var saved = regexp.MustCompile(`Snapshot (\S+) saved`)
