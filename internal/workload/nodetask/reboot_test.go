package nodetask

import (
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render/hostchange"
)

// reboot returns a request of an age. The host has been up for 100 seconds.
func (h *fakeHost) reboot(request string, age time.Duration) hostchange.Change {
	c := h.change(hostchange.Rotation{})
	c.Purpose, c.Request, c.Age = model.ForReboot, request, age
	return c
}

func TestHostRebootsOncePerRequest(t *testing.T) {
	t.Parallel()
	for _, service := range []string{"server", "agent"} {
		h := newFakeHost(t, service)
		h.prepare("a", h.reboot("first", time.Minute), Succeeded)
		// Without a boot in between, the note decides, and not the age.
		h.prepare("b", h.reboot("first", time.Hour), Succeeded)
		h.doSwitch(Succeeded)
		h.want(`cat commands "$BOOT_ID"`, "reboot\nbb")

		h.prepare("c", h.reboot("first", time.Second), Needless)
		h.prepare("d", h.reboot("second", time.Second), Succeeded)
		h.doSwitch(Succeeded)
		h.want(`cat "$BOOT_ID"`, "bbb")
	}
}

func TestHostThatHasBootedDoesNotReboot(t *testing.T) {
	t.Parallel()
	h := newFakeHost(t, "agent")
	h.prepare("a", h.reboot("first", 101*time.Second), Needless, "has booted since the request")
	h.prepare("b", h.reboot("second", 100*time.Second), Succeeded)
	h.run("boot")
	h.doSwitch(Succeeded)
	h.want("test ! -e commands", "")
}

func TestRebootFails(t *testing.T) {
	t.Parallel()
	for events, want := range map[string]string{
		"touch masked":                "failed to reboot: Unit reboot.target is masked",
		"touch ignores-reboot":        "the host has not rebooted",
		`cp "$BOOT_ID" reported-boot`: "the kubelet has not reported since the reboot",
	} {
		h := newFakeHost(t, "agent")
		h.prepare("a", h.reboot("first", time.Second), Succeeded)
		h.run(events)
		h.doSwitch(Failed, want)
		h.want("cat commands", "reboot")
	}
}

func TestHostDoesNotRebootAgainstALock(t *testing.T) {
	t.Parallel()
	h := newFakeHost(t, "agent")
	h.write("/inhibitors", "sleep:shutdown")
	h.prepare("a", h.reboot("first", time.Second), Blocked, "a program blocks the shutdown")
	h.write("/inhibitors", "sleep")
	h.prepare("b", h.reboot("first", time.Second), Succeeded)
	h.write("/inhibitors", "shutdown")
	h.doSwitch(Failed, "failed to reboot: a program blocks the shutdown")
	h.want("test ! -e commands", "")
}

func TestOnlyAHostWithoutLogindNeedsNoAnswerAboutLocks(t *testing.T) {
	t.Parallel()
	// The empty state is a systemd that does not answer either.
	for _, state := range []string{"active", "activating", "failed", ""} {
		h := newFakeHost(t, "agent")
		h.write("/logind", state)
		h.prepare("a", h.reboot("first", time.Second), Blocked, "logind does not report")
		h.write("/logind", "inactive")
		h.prepare("b", h.reboot("first", time.Second), Succeeded)
		h.write("/logind", state)
		h.doSwitch(Failed, "failed to reboot: logind does not report")
		h.want("test ! -e commands", "")
	}
}
