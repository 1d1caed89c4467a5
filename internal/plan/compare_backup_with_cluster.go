package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
)

// CompareBackupWithCluster is the name of the rule that holds a control plane from a backup of the management cluster.
const CompareBackupWithCluster = "compare_backup_with_cluster"

// acceptBackup ends the comparison without a result.
const acceptBackup = "set the annotation rke2.controlplane.cluster.x-k8s.io/from-backup of the control plane to accepted"

// compareBackupWithCluster decides until the restored objects are known to describe the cluster. The rule comes before
// the operations, because a restore or a rotation may have ended after the backup.
var compareBackupWithCluster = Rule{
	Name:           CompareBackupWithCluster,
	Activity:       Repairing,
	Phrase:         "comparing a backup with the cluster",
	Patience:       stepPatience,
	SubjectRunbook: model.RunbookStaleBackup,
	Why:            "A backup of the management cluster may be older than the cluster. Drover would then undo an upgrade, repeat a restore, or replace servers that work.",
	Next:           "Drover manages the cluster again",
	Options: []Option{
		{text: "restore a newer backup of the management cluster, or correct each difference that the wait names"},
		{text: "if you have checked that the objects are current, " + acceptBackup},
	},
	priority: operating,
	decide: func(v *view) (model.Decision, bool) {
		b := v.Backup
		switch {
		case b == nil:
			return pass()
		case len(b.Unadopted) > 0:
			return wait(model.Wait{
				Cause: model.CauseWork, Recheck: shortly,
				Message:  "nothing is changed until the control plane owns its Machines again: " + strings.Join(b.Unadopted, ", "),
				Blockers: []model.Blocker{{Kind: "Machine", Name: b.Unadopted[0], Unblock: "wait until Drover has set the owner reference"}},
			})
		}
		if differences := v.backupDifferences(); len(differences) > 0 {
			return wait(staleBackupWait(differences))
		}
		if reason := v.unreadForBackup(); reason != "" {
			return wait(model.Wait{
				Cause: model.CauseUnreachable, Remedies: []model.WaitRemedy{model.RemedyReconnect}, Recheck: later,
				Message:  "the objects come from a backup, and nothing is changed until Drover has compared them with the cluster: " + reason,
				Blockers: []model.Blocker{v.clusterBlocker("wait until the cluster responds; if you have checked that the objects are current, " + acceptBackup)},
			})
		}
		return do(model.ConfirmBackup{})
	},
}

// difference is one way in which the cluster is not what a backup says.
type difference struct {
	text    string
	blocker model.Blocker
}

func staleBackupWait(differences []difference) model.Wait {
	var w model.Wait
	var texts []string
	for _, d := range differences {
		texts = append(texts, d.text)
		w.Blockers = append(w.Blockers, d.blocker)
	}
	w.Message = "the objects come from a backup that may be older than the cluster, so nothing is changed: " + strings.Join(texts, "; ")
	return forOperator(w, model.CausePrerequisite, model.RemedyCorrectBlocker)
}

// backupDifferences returns the differences that the facts show, in the order in which an operator corrects them.
func (v *view) backupDifferences() []difference {
	out := v.operationOfBackup()
	if token := v.Backup.TokenWorks; token.Known && !token.Value {
		out = append(out, difference{"the servers refuse the token of Secret " + v.Cluster.Name + "-token", model.Blocker{
			Kind: "Secret", Name: v.Cluster.Name + "-token", Unblock: "copy the token from the file server/token in RKE2's data directory of a server to the key value",
		}})
	}
	out = append(out, v.versionOfBackup()...)
	for _, s := range v.unaccounted(v.unknownServers()) {
		out = append(out, difference{describeServers([]unknownServer{s}), s.blocker()})
	}
	for _, m := range v.staying {
		if d, differs := v.machineOfBackup(m); differs {
			out = append(out, d)
		}
	}
	return out
}

// operationOfBackup returns the operation that may have ended since the backup. Nothing in the cluster shows that.
func (v *view) operationOfBackup() []difference {
	kind, name := v.ActiveOperation()
	if kind == model.NoOperation && v.Rotation != nil {
		kind = model.RotationOperation
		name = v.Rotation.Name
	}
	if kind == model.NoOperation {
		return nil
	}
	return []difference{{fmt.Sprintf("Drover can't tell whether %s %s has run since the backup", kind, name), model.Blocker{
		Kind: string(kind), Name: name,
		Unblock: "if the operation has run, remove it (" + model.Manual + "operate/management-backup.md); to run it now, " + acceptBackup,
	}}}
}

// versionOfBackup returns a difference if the spec would undo an upgrade, skip a minor version, or repeat an upgrade that
// a restore has undone. The advice is always the latest version that runs, so that following it ends the difference.
func (v *view) versionOfBackup() []difference {
	b, asked := v.Backup, v.ControlPlane.Version
	runs, runsIsKnown := version.OfKubernetes(b.NewestVersion)
	desired, desiredIsKnown := version.OfKubernetes(asked)
	if !runsIsKnown || !desiredIsKnown || version.SameKubernetes(b.NewestVersion, asked) {
		return nil
	}
	if runs.Compare(desired) < 0 && !version.SkipsMinor(runs, desired) && !slices.ContainsFunc(v.machines, hasGoneBack) {
		return nil // an upgrade was under way, or is due
	}
	text := fmt.Sprintf("Node %s runs version %s, and spec.version is %s", b.NewestNode, b.NewestVersion, asked)
	return []difference{{text, v.controlPlaneBlocker("set spec.version to " + b.NewestVersion)}}
}

// hasGoneBack reports whether a server runs an earlier version than its Machine has.
func hasGoneBack(m *model.Machine) bool {
	runs, known := version.OfKubernetes(m.Runs)
	recorded, _ := version.OfKubernetes(m.Version)
	return known && runs.Compare(recorded) < 0
}

// machineOfBackup returns how the server of a Machine has changed. The deletion of a Machine is advised only if the
// cluster shows that the Machine has no data, or if its server leaves in the usual order.
func (v *view) machineOfBackup(m *model.Machine) (difference, bool) {
	hasNoNode := m.NodeAbsent || (m.Node.Known && !m.Node.Value.Exists)
	hasNoMember := !v.ControlPlane.HasMembers() || v.hasNoMember(m)
	switch {
	case m.InheritedNode != "":
		return difference{
			fmt.Sprintf("the host of Machine %s runs the server of another Machine, as Node %s", m.Name, m.InheritedNode),
			machineBlocker(m, "restore a newer backup, or delete the Machine: Drover replaces the server"),
		}, true
	case hasNoNode && hasNoMember:
		return difference{
			fmt.Sprintf("Machine %s has no server in the cluster", m.Name),
			machineBlocker(m, "wait if the server is joining; if the server was removed after the backup, and no other Machine uses its host, delete the Machine"),
		}, true
	default:
		return difference{}, false
	}
}

// unreadForBackup returns why the comparison is incomplete, empty if all was read.
func (v *view) unreadForBackup() string {
	switch b := v.Backup; {
	case b.NodesUnread != "":
		return b.NodesUnread
	case v.membersAreUnknown():
		return "etcd's member list is unknown (" + v.Etcd.Members.Reason + ")"
	case !b.TokenWorks.Known:
		return "no server has checked the token (" + b.TokenWorks.Reason + ")"
	default:
		return ""
	}
}
