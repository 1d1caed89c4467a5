package live

import (
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// midUpgrade is the demo at its widest: a worker, and a server in each kind of wait.
func midUpgrade() View {
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	var events []timeline.Event
	add := func(seconds int, name string, e timeline.Event) {
		e.At, e.Machine = start.Add(time.Duration(seconds)*time.Second), "founding-"+name
		events = append(events, e)
	}
	serve := func(seconds int, name, revision string, role timeline.Role) {
		add(seconds, name, timeline.Event{Kind: timeline.MachineCreated, Role: role, Version: "v1.36.3+rke2r" + revision})
		add(seconds, name, timeline.Event{Kind: timeline.MachineBooted})
		if role == timeline.Server {
			add(seconds, name, timeline.Event{Kind: timeline.MemberAdded, Detail: "learner"})
		}
		if revision == "1" && role == timeline.Server {
			add(seconds, name, timeline.Event{Kind: timeline.MemberVoter})
			add(seconds, name, timeline.Event{Kind: timeline.LeaderChanged})
		}
		add(seconds, name, timeline.Event{Kind: timeline.NodeReady})
	}
	serve(0, "aaaaa", "1", timeline.Server)
	serve(1, "bbbbb", "1", timeline.Server)
	serve(2, "ccccc", "1", timeline.Server)
	serve(3, "workers-82sr9-65jvm", "1", timeline.Worker)
	add(20, "aaaaa", timeline.Event{Kind: timeline.MemberGone})
	add(21, "aaaaa", timeline.Event{Kind: timeline.MachineGone})
	serve(30, "ddddd", "2", timeline.Server)
	add(40, "bbbbb", timeline.Event{Kind: timeline.MachineStep, Object: "DrainingNode", Detail: "Drain not completed yet (started at 12:00):\n" +
		"* Pod default/slow-5d9c7b6f48-x7k2p: deletionTimestamp set, but still not\x1b[2J removed from the Node"})
	add(55, "ccccc", timeline.Event{Kind: timeline.NodeExcluded})
	return View{
		Purpose: "Three servers are upgraded.", Stage: "upgrading", Latest: "founding-ddddd: Node\nis ready", Log: "demo.log",
		Elapsed: 61 * time.Second, Chart: timeline.Build(events, start.Add(time.Minute)),
	}
}

func TestView(t *testing.T) {
	for size, want := range map[Size]string{
		{80, 23}: `Three servers are upgraded.

1:01  upgrading

MACHINE                       VERSION         ETCD     STEP              FOR
founding-aaaaa                v1.36.3+rke2r1  removed  gone              -
founding-bbbbb                v1.36.3+rke2r1  voter    draining          0:20
founding-ccccc                v1.36.3+rke2r1  leader   leaving balancer  0:05
founding-workers-82sr9-65jvm  v1.36.3+rke2r1  -        serving           0:57
founding-ddddd                v1.36.3+rke2r2  learner  joining           0:30

founding-bbbbb: Pod default/slow-5d9c7b6f48-x7k2p: deletionTimestamp set, but
  still not [2J removed from the Node
founding-ccccc: waits for the load balancer to send clients to other servers
founding-ddddd: waits for its Node to be ready and its etcd member to vote

Latest: founding-ddddd: Node is ready
Full log: demo.log`,
		{50, 6}: `1:01  upgrading

MACHINE         VERSION         ETCD    STEP     …
founding-bbbbb  v1.36.3+rke2r1  voter   draining …
founding-ccccc  v1.36.3+rke2r1  leader  leaving b…
and 3 more`,
	} {
		if got := strings.Join(midUpgrade().Lines(size), "\n"); got != want {
			t.Errorf("in %v:\n%s\nwant\n%s", size, got, want)
		}
	}
}

func TestViewFitsEverySize(t *testing.T) {
	view := midUpgrade()
	for height := range 25 {
		for _, width := range []int{1, 2, 20, 79, 80} {
			lines := view.Lines(Size{width, height})
			if len(lines) > height {
				t.Errorf("%d lines in %d×%d", len(lines), width, height)
			}
			for _, line := range lines {
				if len([]rune(line)) > width {
					t.Errorf("%q in %d×%d", line, width, height)
				}
			}
		}
	}
}

func TestScreenFollowsAResizeAndRestoresTheTerminal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		sizes := make(chan Size)
		screen := &Screen{out: &out, size: func() Size { return <-sizes }}
		stop := screen.Keep(func(s Size) []string { return []string{"abc"[:s.Width], "def"[:s.Width]}[:s.Height] })
		sizes <- Size{3, 3}
		sizes <- Size{1, 2}
		stop()
		stop()
		if want := "\x1b[?1049h" + "\x1b[H\x1b[2Kabc\r\n\x1b[2Kdef\r\n\x1b[J" + "\x1b[H\x1b[2Ka\r\n\x1b[J" + "\x1b[?1049l"; out.String() != want {
			t.Errorf("%q, want %q", out.String(), want)
		}
	})
}

func TestNoScreenWithoutATerminal(t *testing.T) {
	read, write, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = read.Close(), write.Close() }()
	if On(write) != nil || On(&strings.Builder{}) != nil {
		t.Error("a screen for a writer that is no terminal")
	}
}
