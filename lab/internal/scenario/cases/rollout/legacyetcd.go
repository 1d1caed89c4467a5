package rollout

import (
	"context"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// LegacyEtcd is the scenario legacy-etcd.
var LegacyEtcd = harness.Scenario{
	Name: "legacy-etcd",
	Purpose: "No Secret holds the CAs of a cluster's etcd. Drover reads the CAs from the only server, and then replaces the server in " +
		"an upgrade.",
	Play: playLegacy,
}

// legacyAnnotation marks clusters without Secrets for etcd's CAs. RKE2 creates these CAs.
const legacyAnnotation = "controlplane.cluster.x-k8s.io/legacy"

func playLegacy(ctx context.Context, r *harness.Run) {
	replaceOnly(ctx, r, harness.Spec{Name: "legacy", Annotations: map[string]string{legacyAnnotation: ""}},
		"A cluster of the legacy kind is opened, and its only server replaced")
}
