package probe

import (
	"context"
	"encoding/json"
	"strconv"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

const (
	// etcdLogPeriod is the time between two reads of the logs. The logs contain time stamps, so the period only has to
	// be shorter than the time between a removal and the end of a machine with this log.
	etcdLogPeriod  = 20 * time.Second
	etcdLogTimeout = 10 * time.Second
	// removedMessage is the message that every member logs when a removal is applied (etcd 3.6:
	// server/etcdserver/api/membership).
	removedMessage = "removed member"
	// etcdStampLayout is that of etcd's logger.
	etcdStampLayout = "2006-01-02T15:04:05.999999Z0700"
)

// etcdLogCommand prints the lines of removals from the log of a machine's member; machines without one print nothing.
var etcdLogCommand = []string{"/bin/sh", "-c", "exec grep -hsF '\"msg\":\"" + removedMessage + "\"' /var/log/pods/kube-system_etcd-*/etcd/*.log"}

// Machinery gives access to the logs of machines.
type Machinery interface {
	MachineNames(ctx context.Context) ([]string, error)
	Exec(ctx context.Context, machine string, argv ...string) (output string, exitCode int, err error)
}

// EtcdLogs reads the times of removals from etcd's own logs. On a busy computer, reads of the member list are late, but
// the time stamps in the logs are correct.
type EtcdLogs struct {
	lab     Machinery
	members *Membership
	log     *timeline.Log

	mu sync.Mutex
	// told contains the earliest time stamp of each removal.
	told map[uint64]time.Time
}

// FollowEtcdLogs reads the logs of all machines of the lab until ctx ends.
func FollowEtcdLogs(ctx context.Context, lab Machinery, members *Membership, log *timeline.Log) *EtcdLogs {
	l := &EtcdLogs{lab: lab, members: members, log: log, told: map[uint64]time.Time{}}
	go wait.NonSlidingUntilWithContext(ctx, l.Read, etcdLogPeriod)
	return l
}

// Read reads all logs again.
func (l *EtcdLogs) Read(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, etcdLogTimeout)
	defer cancel()
	machines, err := l.lab.MachineNames(ctx)
	if err != nil {
		return // it is read again, and a removal that is in no log is dated by the member list
	}
	for _, machine := range machines {
		output, _, err := l.lab.Exec(ctx, machine, etcdLogCommand...)
		if err != nil {
			continue // the machine has ended, or does so; the other members noted the same
		}
		for _, r := range removalsIn(output) {
			l.take(r)
		}
	}
}

// take records a removal of a member of this cluster, unless an earlier time stamp is known.
func (l *EtcdLogs) take(r removal) {
	member, ok := l.members.Known(r.id)
	if !ok {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if known, again := l.told[r.id]; !again || r.at.Before(known) {
		l.told[r.id] = r.at
		l.log.Append(timeline.Event{Kind: timeline.MemberRemoved, At: r.at, Node: member.Node, Object: member.Name})
	}
}

// removal is one line of a member's log.
type removal struct {
	id uint64
	at time.Time
}

// removalsIn finds the removals in the log of a container. Other lines are ignored.
func removalsIn(text string) []removal {
	var out []removal
	for line := range strings.Lines(text) {
		var entry struct {
			TS      string `json:"ts"`
			Msg     string `json:"msg"`
			Removed string `json:"removed-remote-peer-id"`
		}
		// The container runtime puts its own time, the stream and a flag before the line.
		_, fields, _ := strings.Cut(line, "{")
		if err := json.Unmarshal([]byte("{"+fields), &entry); err != nil || entry.Msg != removedMessage {
			continue
		}
		at, badTime := time.Parse(etcdStampLayout, entry.TS)
		id, badID := strconv.ParseUint(entry.Removed, 16, 64)
		if badTime == nil && badID == nil {
			out = append(out, removal{id: id, at: at})
		}
	}
	return out
}
