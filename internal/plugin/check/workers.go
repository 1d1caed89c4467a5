package check

import (
	"maps"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/version"
)

// maxSkew is the number of minor versions that a kubelet may be older than an API server. Cluster API's check
// KubernetesVersionSkew has the same limit, but compares specs.
const maxSkew = 3

func (u *upgrade) workers() []Finding {
	w := &u.Observation.Workers
	switch {
	case w.Unread != "":
		return unknown(w.Unread)
	case w.Desired == 0:
		return orPassed(nil, "the cluster has no workers with Machines")
	case w.Available == 0:
		return []Finding{finding(Blocked, "no worker is available (%d desired)", w.Desired).advise("repair the workers (%s)", model.RunbookWorkersUnavailable)}
	}
	var found []Finding
	for _, g := range w.Groups {
		if g.Unavailable != "" {
			found = append(found, finding(Warning, "%s", g.Unavailable))
		}
	}
	for _, worker := range w.WithoutNode {
		found = append(found, finding(Warning, "Machine %s waits for its Node: %s", worker.Machine, worker.Problem))
	}
	return orPassed(found, "%d of %d workers are available", w.Available, w.Desired)
}

func (u *upgrade) workerSkew() []Finding {
	if !u.Kubelets.Known {
		return unknown(u.Kubelets.Reason)
	}
	oldest := version.Version{Major: u.Target.Major, Minor: u.Target.Minor - maxSkew}
	var found []Finding
	workers := 0
	for _, text := range slices.Sorted(maps.Keys(u.Kubelets.Value)) {
		nodes := u.Kubelets.Value[text]
		workers += len(nodes)
		switch runs, valid := version.OfKubernetes(text); {
		case !valid:
			found = append(found, finding(Unknown, "Node %s: the kubelet reports no valid version, but %.40q", some(nodes), text))
		case runs.HasNewerMinor(u.Target):
			found = append(found, finding(Blocked, "Node %s: kubelet %s would be newer than the API servers", some(nodes), text).
				advise("choose a release of %s, or replace these workers", minor(runs)))
		case oldest.HasNewerMinor(runs):
			found = append(found, finding(Blocked, "Node %s: kubelet %s would be more than %d minor versions older than the API servers", some(nodes), text, maxSkew).
				advise("upgrade these workers to %s or later first", minor(oldest)))
		}
	}
	if workers == 0 {
		return orPassed(nil, "the cluster has no workers")
	}
	return orPassed(found, "the kubelet is between %s and %s on %s", minor(oldest), minor(u.Target), explain.Plural(workers, "worker"))
}
