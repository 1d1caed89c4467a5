package scenario

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/repository"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

func TestOnlyPodsOfLeavingServersCountAsEvicted(t *testing.T) {
	var events []timeline.Event
	for node, pod := range map[string]string{"a": "managers/x", "b": "managers-other/x", "stays": "managers/y"} {
		events = append(events, machineCreated(node, timeline.Server, versionOld))
		if node != "stays" {
			events = append(events, timeline.Event{Kind: timeline.MachineDeleting, Machine: node})
		}
		events = append(events, timeline.Event{Kind: timeline.PodTerminating, Node: node, Object: pod})
	}
	if got := evictedFrom(events, "managers"); !slices.Equal(got, []string{"a"}) {
		t.Errorf("got %v", got)
	}
}

func TestTracesOfDeletedServersAreJoinedInOrder(t *testing.T) {
	r := &Run{dir: t.TempDir()}
	if err := os.Mkdir(filepath.Join(r.dir, "logs"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := keepManagerFiles(t.Context(), r.dir)(); err == nil {
		t.Error("no error without a trace")
	}
	for i, server := range []struct{ name, trace string }{{"c", "first\ncut"}, {"b", ""}, {"a", "last\n"}} {
		disk := filepath.Join(r.dir, "machines", server.name)
		file := filepath.Join(disk, repository.TraceFile)
		if err := errors.Join(
			os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, nil, 0o600), linkManagerFiles(r.dir),
			os.WriteFile(file, []byte(server.trace), 0o600), os.Chtimes(file, time.Time{}, time.Unix(int64(i+1), 0)), os.RemoveAll(disk),
		); err != nil {
			t.Fatal(err)
		}
	}
	if err := keepManagerFiles(t.Context(), r.dir)(); err != nil || len(r.traces()) != 1 {
		t.Fatalf("traces %v, error %v", r.traces(), err)
	}
	if got, err := os.ReadFile(r.traces()[0]); string(got) != "first\ncut\nlast\n" {
		t.Errorf("got %q, %v", got, err)
	}
}
