package model

import (
	"slices"
	"time"
)

// CauseWorkersUnavailable is a group of workers that is not available, or a worker without its Node.
const CauseWorkersUnavailable WaitCause = "WorkersUnavailable"

// Workers is the state of the workers, as the objects of the management cluster show it.
type Workers struct {
	// Desired and Available count the workers of all groups, and those without a group.
	Desired   int `json:"desired,omitzero"`
	Available int `json:"available,omitzero"`
	// AreDown is true if no worker is available, and one that should run does not report.
	AreDown bool `json:"areDown,omitzero"`
	// Groups are the groups that have a Stage or are Unavailable, in the order in which they get a version.
	Groups []WorkerGroup `json:"groups,omitzero"`
	// WithoutNode are the first workers that wait for a Node of their own, by name.
	WithoutNode []WorkerWithoutNode `json:"withoutNode,omitzero"`
	// Leftover describes the Node of a removed worker that Drover can't delete, and that locks the next Machine out of its host.
	Leftover string `json:"leftover,omitzero"`
	// KeptHost is the first deleted worker whose host stays until the servers are back.
	KeptHost string `json:"keptHost,omitzero"`
	// Unread is why the groups could not be read, empty if they were.
	Unread string `json:"unread,omitzero"`
}

// GroupStage is how far a group is on its way to the version of the spec. The empty value means that nothing is left to do.
type GroupStage string

// The stages.
const (
	// GroupLags means that the group keeps an older version.
	GroupLags GroupStage = "Lags"
	// GroupSetBack is GroupLags for a group that has had the version. No further group gets the version from Drover.
	GroupSetBack GroupStage = "SetBack"
	// GroupDue means that Drover may give the version to the group.
	GroupDue GroupStage = "Due"
	// GroupAwaitsTopology means that Cluster API sets the version after the servers.
	GroupAwaitsTopology GroupStage = "AwaitsTopology"
	// GroupUpgrading means that the group has the version, and some of its workers do not.
	GroupUpgrading GroupStage = "Upgrading"
	// GroupUnproven means that no worker has another version, and that new workers are not available yet.
	GroupUnproven GroupStage = "Unproven"
)

// WorkerGroup is a MachineDeployment or a MachinePool.
type WorkerGroup struct {
	Kind  string     `json:"kind"`
	Name  string     `json:"name"`
	Stage GroupStage `json:"stage,omitzero"`
	// Left counts the workers that lack the version, or are missing.
	Left int `json:"left,omitzero"`
	// Wait is what the Stage waits for, or why the group lags.
	Wait WorkerWait `json:"wait,omitzero"`
	// Unavailable is why the group is not available, empty if it is. UnavailableAt is when Cluster API has found that, by
	// its own clock, and only tells one period from the next.
	Unavailable   string    `json:"unavailable,omitzero"`
	UnavailableAt time.Time `json:"unavailableAt,omitzero"`
	// Missing is the number of desired workers that are not available, and Machine one of them, empty if none exists.
	Missing int    `json:"missing,omitzero"`
	Machine string `json:"machine,omitzero"`
}

// Title returns the kind and the name.
func (g *WorkerGroup) Title() string { return g.Kind + " " + g.Name }

// WorkerWithoutNode is a worker whose Node is missing after a restore, or belongs to another Machine.
type WorkerWithoutNode struct {
	Machine string `json:"machine"`
	// Problem and Remedy are for messages only. Without a Remedy, Drover is at work.
	Problem string `json:"problem"`
	Remedy  string `json:"remedy,omitzero"`
}

// InStage returns the first group with one of the stages, nil for none.
func (w *Workers) InStage(stages ...GroupStage) *WorkerGroup {
	for i := range w.Groups {
		if slices.Contains(stages, w.Groups[i].Stage) {
			return &w.Groups[i]
		}
	}
	return nil
}

// Next returns the group that gets the version from Drover next, nil for none. A group that was set back may have shown
// a fault of the release.
func (w *Workers) Next() *WorkerGroup {
	if w.InStage(GroupSetBack) != nil {
		return nil
	}
	return w.InStage(GroupDue)
}

// AreFollowing reports whether a group gets the version without a further step of the user.
func (w *Workers) AreFollowing() bool {
	return w.Next() != nil || w.InStage(GroupAwaitsTopology, GroupUpgrading) != nil
}

// LaggingGroups returns the groups that keep an older version than the servers, those that were set back first. The
// result is empty while a server lacks the version of the spec.
func (s *Observation) LaggingGroups() []WorkerGroup {
	if len(s.Machines) == 0 || slices.ContainsFunc(s.Machines, func(m Machine) bool { return m.Version != s.ControlPlane.Version }) {
		return nil
	}
	var setBack, others []WorkerGroup
	for _, g := range s.Workers.Groups {
		switch {
		case g.Stage == GroupSetBack:
			setBack = append(setBack, g)
		case g.Stage == GroupLags:
			others = append(others, g)
		case g.Stage == GroupDue && s.Workers.Next() == nil:
			g.Wait.Message = g.Title() + " does not get the version while another group is set back"
			others = append(others, g)
		}
	}
	return append(setBack, others...)
}

// Unavailable returns why the workers are not available, empty if they are.
func (w *Workers) Unavailable() string {
	if i := slices.IndexFunc(w.Groups, func(g WorkerGroup) bool { return g.Unavailable != "" }); i >= 0 {
		return w.Groups[i].Unavailable
	}
	if w.AreDown {
		return "no worker is available"
	}
	return ""
}

// UpgradeWorkers gives the version of the servers to a group of workers. Cluster API then changes the workers.
type UpgradeWorkers struct {
	// Group is the kind and the name.
	Group   string `json:"group"`
	Version string `json:"version"`
}

// Describe implements Action.
func (a UpgradeWorkers) Describe() string { return "give version " + a.Version + " to " + a.Group }
