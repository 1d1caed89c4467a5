package restart

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/drover-project/drover/internal/model"
)

// cancellations remembers the canceled restarts of each Machine. One cancellation is chance, such as a restart of Drover.
// A second one has a cause, and the next attempt would drain the Node in vain. A restart of Drover costs two attempts.
type cancellations struct {
	mu   sync.Mutex
	last map[types.UID]cancellation
}

type cancellation struct {
	ChangeRecord
	// blocks is true until an attempt has been blocked for this cancellation.
	blocks bool
}

// note receives each change that has ended.
func (c *cancellations) note(machine types.UID, ended ChangeRecord) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if ended.State != model.ChangeCanceled {
		delete(c.last, machine)
		return
	}
	if c.last == nil {
		c.last = map[types.UID]cancellation{}
	}
	c.last[machine] = cancellation{ChangeRecord: ended, blocks: c.last[machine].Digest == ended.Digest}
}

// block returns why the next attempt is blocked, empty if the attempt may begin.
func (c *cancellations) block(machine types.UID, digest string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	last := c.last[machine]
	if !last.blocks || last.Digest != digest {
		return ""
	}
	c.last[machine] = cancellation{ChangeRecord: last.ChangeRecord}
	return "the restart was canceled repeatedly: " + last.Message
}
