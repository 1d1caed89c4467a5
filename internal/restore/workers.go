package restore

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/util/retry"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/nodes"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/snapshot/file"
	"github.com/drover-project/drover/internal/version"
)

// workerNodes sorts the Nodes of workers in the data. Package nodes looks after the workers that come and go later.
func (v *Verifier) workerNodes(ctx context.Context, s *scope.Scope, rec *record.Record, inData []file.Node) (*record.WorkerNodes, error) {
	machines, err := s.AllMachines(ctx, v.Live)
	if err != nil {
		return nil, err
	}
	exists := map[string]bool{}
	for _, m := range machines {
		exists[m.Name] = true
	}
	// After the loss of the management cluster, the workers of the data have no Machines, and may still run applications.
	name, isFile := record.FileOf(rec.Source)
	mayRun := rec.OtherCluster != "" || (isFile && mayPredateCluster(s, name, inData))
	out := &record.WorkerNodes{Restored: map[string]string{}}
	if v.Clusters != nil {
		out.Protected = v.protectedNodes(ctx, s)
	}
	for _, n := range inData {
		switch isRemoved := n.Machine != "" && !exists[n.Machine]; {
		case n.Server:
		case isRemoved && !mayRun:
			out.Omitted = append(out.Omitted, n.Name)
		default:
			out.Restored[n.Name] = n.Machine
		}
	}
	return out, nil
}

// protectedNodes returns the protected Nodes for the note on workers, none if they stay unknown. The note then warns of
// more restarts than may come: the start of the restore reads the Nodes again.
func (v *Verifier) protectedNodes(ctx context.Context, s *scope.Scope) []string {
	var names sets.Set[string]
	_ = retry.OnError(wait.Backoff{Steps: 3, Duration: time.Second}, nodes.MayAnswerLater, func() (err error) {
		names, err = restart.ProtectedNodes(ctx, v.Clusters, s.ClusterKey())
		return err
	})
	return slices.Sorted(maps.Keys(names))
}

// reportVerified is report with a note on the workers that differ from the data. Workers come and go while a restore
// waits for its confirmation.
func (r *Reconciler) reportVerified(ctx context.Context, object *controlplanev1.RKE2Restore, s *scope.Scope, status state) error {
	if status.record != nil && status.record.Workers != nil {
		note, err := compareWorkers(ctx, r.Client, s, status.record)
		if err != nil {
			return err
		}
		if note != "" {
			status.verified.Message = strings.TrimSuffix(note+". "+status.verified.Message, ". ")
		}
	}
	return r.report(ctx, object, status)
}

// compareWorkers says what a restore means for the present workers, empty for nothing. A cache is enough, because the
// note is renewed with each report.
func compareWorkers(ctx context.Context, cached client.Reader, s *scope.Scope, rec *record.Record) (string, error) {
	machines, err := s.CachedMachines(ctx, cached)
	if err != nil {
		return "", err
	}
	groups, err := s.CachedGroups(ctx, cached)
	if err != nil {
		return "", err
	}
	c := comparison{inData: rec.Workers.Restored, protected: rec.Workers.Protected, removed: slices.Clone(rec.Workers.Omitted)}
	changesToken := desired.Adopted(s.ControlPlane) && slices.Contains(rec.ChangedSecrets, secrets.Names(s.Cluster.Name).Token)
	c.losesToken = changesToken || rec.OtherCluster != ""
	c.release, _ = version.Parse(rec.Version)
	for i := range machines {
		c.addMachine(&machines[i])
		if rec.HostPath == "" && nodes.MayHoldRestoredServer(&machines[i]) {
			c.going = append(c.going, machines[i].Name)
		}
	}
	for _, g := range groups {
		c.addPool(g, machines)
	}
	return c.describe(), nil
}

// comparison contains the names of the workers that differ from the data.
type comparison struct {
	// inData has the Machine of each Node that the restore brings back.
	inData map[string]string
	// protected are the names of Nodes with an annotation against restarts.
	protected []string
	// losesToken is true if the restored servers do not know the token that workers have now.
	losesToken bool
	// release is that of the data, zero if unknown.
	release version.Version

	removed, registering, byHand, paused, newer, going []string
}

func (c *comparison) addMachine(m *clusterv1.Machine) {
	if !workers.Stays(m) || !m.Status.NodeRef.IsDefined() {
		return
	}
	w := workers.Worker{Machine: m}
	c.removed = slices.DeleteFunc(c.removed, func(node string) bool { return node == m.Status.NodeRef.Name }) // the host has a new worker
	if runs, known := version.OfKubernetes(w.Host().KubeletVersion); known && !c.release.IsZero() && runs.HasNewerMinor(c.release) {
		c.newer = append(c.newer, m.Name)
	}
	switch owner, hasNode := c.inData[m.Status.NodeRef.Name]; {
	case hasNode && (owner == m.Name || owner == ""):
	case w.Frozen() != "":
		c.paused = append(c.paused, m.Name)
	case w.Protected() != "", slices.Contains(c.protected, m.Status.NodeRef.Name), !w.RunsRKE2(), c.losesToken:
		c.byHand = append(c.byHand, m.Name)
	default:
		c.registering = append(c.registering, m.Name)
	}
}

// addPool adds the Nodes of a MachinePool that have no Machine, and of whose hosts Drover knows nothing.
func (c *comparison) addPool(g *workers.Group, machines []clusterv1.Machine) {
	pool, isPool := g.Object.(*clusterv1.MachinePool)
	if !isPool || slices.ContainsFunc(machines, func(m clusterv1.Machine) bool { return g.Has(&m) }) {
		return
	}
	for _, ref := range pool.Status.NodeRefs {
		if _, hasNode := c.inData[ref.Name]; !hasNode {
			c.byHand = append(c.byHand, ref.Name)
		}
	}
}

// describe returns a sentence for each kind of difference.
func (c *comparison) describe() string {
	var out []string
	add := func(names []string, format string) {
		const named = 5
		slices.Sort(names)
		if len(names) > named {
			names = append(names[:named:named], fmt.Sprintf("%d more", len(names)-named))
		}
		if len(names) > 0 {
			out = append(out, fmt.Sprintf(format, strings.Join(names, ", ")))
		}
	}
	add(c.going, "These workers are being deleted, and the restore creates no server until they are gone, so let their deletion end first: %s")
	add(c.registering, "These workers are newer than the data, so Drover restarts RKE2 there, and they lose their pods and what was set on their Nodes since they joined: %s")
	if c.losesToken {
		add(c.byHand, "These workers are newer than the data, and may have a token that the data lack, so delete them after the restore: %s")
	} else {
		add(c.byHand, "These workers are newer than the data, and Drover does not restart them, so restart rke2-agent there after the restore: %s")
	}
	add(c.paused, "These paused workers are newer than the data, and a MachineHealthCheck deletes them when their pause ends, so end the pause first: %s")
	add(c.newer, "These workers have a newer minor version than the data, so set them back if you restore the version: %s")
	add(c.removed, "The restore leaves out the Nodes whose Machines are gone: %s")
	return strings.Join(out, ". ")
}
