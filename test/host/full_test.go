//go:build host

package host

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/workload/nodetask"
)

// fill leaves no block on the disks, not even for root.
const fill = `echo 6 >/run/full; for disk in /mnt/*/ /; do
	for size in 1G 64M 4M 256K 16K 4K; do while fallocate -l $size $disk/filler-$((n += 1)) 2>/dev/null; do :; done; done
	done; true`

// The disks stay full until the task has done all that it can. RKE2 must then start by itself, with whole data.
func TestFullDiskAtEachStep(t *testing.T) {
	for _, l := range layouts {
		for _, m := range []maintenance{patchUpgrade, rollback, restoreOnHost, renewal} {
			t.Run(m.name+" on "+l.name, func(t *testing.T) {
				t.Parallel()
				var steps []string
				var starts []Cut
				n := m.newNode(t, l, nil)
				n.Put("/usr/local/sbin/cat", file(t, "cat.sh"), 0o755)
				n.wantResult(m.prepare(n, "first"), nodetask.Succeeded)
				n.Run("sync")
				prepared, err := n.Cut("prepared", AllJournals)
				must(t, err)
				stop := n.AtEachInstant(func(at Instant) error {
					if step := stepOf(at); step != "" && (len(steps) == 0 || steps[len(steps)-1] != step) {
						start, err := prepared.Copy()
						steps, starts = append(steps, step), append(starts, start)
						return err
					}
					return nil
				})
				n.do(nodetask.Switch, "first", m.result)
				stop()
				together(t, steps, func(t *testing.T, i int) { m.outlastFullDisk(m.nodeAfter(t, starts[i]), steps[i]) })
			})
		}
	}
}

// stepOf names the beginning of a phase, and what RKE2 does in the phase.
func stepOf(at Instant) string {
	switch {
	case at.Phase == "none" || at.Phase == "*":
		return ""
	case at.What == "sync .":
		return at.Phase
	case strings.HasPrefix(at.What, "RKE2"):
		return at.Phase + ": " + at.What
	default:
		return ""
	}
}

func (m maintenance) outlastFullDisk(n *node, step string) {
	n.awaitRKE2()
	phase, _, _ := strings.Cut(step, ":")
	filled, hasReached := false, false
	defer n.AtEachInstant(func(at Instant) (err error) {
		// RKE2 may be late for a short phase.
		isLate := hasReached && at.Phase != phase
		hasReached = hasReached || at.Phase == phase
		if !filled && (stepOf(at) == step || isLate) {
			filled = true
			_, err = n.Try(fill)
		}
		return err
	})()
	result := n.start(nodetask.Task{ID: "first", Verb: nodetask.Switch})
	// Without room for its result, the task starts again.
	n.Await("[ -e " + stateDir + "/tasks/first/switch.result ] || [ $(systemctl show drover-task -P NRestarts) -gt 0 ]")
	n.Run("test -e /run/full; rm -f /run/full /filler-* /mnt/*/filler-*")
	got := result()
	n.t.Log(got)
	n.wantClean()
	n.Await("systemctl is-active rke2-server")
	n.wantWholeFiles()
	n.want(`awk '$1 == "empty" || $2 > $3' /cluster/served`, "")
	hasNewState := got.State == nodetask.Succeeded || got.State == nodetask.Failed
	wantRelease, wantValue := release, "present"
	if hasNewState {
		wantRelease = m.change(n).To
	}
	if hasNewState && m.change(n).Snapshot != "" {
		wantValue = "earlier"
	}
	n.want("rke2 --version | head -n 1; etcdctl get | cut -d ' ' -f 1", "rke2 version "+wantRelease+" (stand-in)\n"+wantValue)
}

// etcd has a disk of its own, with just the space that the task asks for.
func TestTheSpaceThatATaskAsksForIsEnough(t *testing.T) {
	const db = dataDir + "/server/db"
	// XFS frees the blocks of a removed file in the background, and those of a truncated file at once.
	leave := func(mib string) string {
		return fmt.Sprintf(`cd %s; free() { df -k --output=avail . | tail -n 1; }; truncate -s 0 filler; sync -f .
			fallocate -l $(($(free) - (%s) * 1024 - 512))K filler; [ $(($(free) / 1024)) = $((%[2]s)) ]`, db, mib)
	}
	for _, m := range []maintenance{rollback, restoreOnHost, renewal} {
		t.Run(m.name, func(t *testing.T) {
			t.Parallel()
			m.before = "etcdctl size 150; etcdctl log 192; " + m.before
			n := m.newNode(t, oneDisk, func(n *node) {
				oneDisk.build(n.Host, Disk{"etcd", XFSWithoutReflinks})
				n.Link(db, "/mnt/etcd")
			})
			before := n.Run(state)
			n.Run(leave("100"))
			blocked := m.prepare(n, "little")
			n.wantResult(blocked, nodetask.Blocked, "The disk of "+db+" has less than")
			asked := regexp.MustCompile(`(\d+) MiB`).FindStringSubmatch(blocked.Message)[1]
			n.Run(leave(asked))
			n.wantResult(m.prepare(n, "shrinks"), nodetask.Succeeded)
			n.Run(leave(asked + " - 1"))
			n.do(nodetask.Switch, "shrinks", nodetask.Canceled, asked+" MiB")
			n.want(state+"; cat /cluster/served", before)

			n.Run(leave(asked))
			m.carryOut(n, "enough")
			m.wantOutcome(n)
			n.want("journalctl | grep -i 'no space left'", "")
		})
	}
}
