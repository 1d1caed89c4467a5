package move

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/repository"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

func TestOnlyPodsOfLeavingServersCountAsEvicted(t *testing.T) {
	var events []timeline.Event
	for node, pod := range map[string]string{"a": "managers/x", "b": "managers-other/x", "stays": "managers/y"} {
		events = append(events, timeline.Event{Kind: timeline.MachineCreated, Machine: node, Role: timeline.Server, Version: harness.VersionOld})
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
	r := &harness.Run{Dir: t.TempDir()}
	if err := os.Mkdir(filepath.Join(r.Dir, "logs"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := keepManagerFiles(t.Context(), r.Dir)(); err == nil {
		t.Error("no error without a trace")
	}
	for i, server := range []struct{ name, trace string }{{"c", "first\ncut"}, {"b", ""}, {"a", "last\n"}} {
		disk := filepath.Join(r.Dir, "machines", server.name)
		file := filepath.Join(disk, repository.TraceFile)
		if err := errors.Join(
			os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, nil, 0o600), linkManagerFiles(r.Dir),
			os.WriteFile(file, []byte(server.trace), 0o600), os.Chtimes(file, time.Time{}, time.Unix(int64(i+1), 0)), os.RemoveAll(disk),
		); err != nil {
			t.Fatal(err)
		}
	}
	if err := keepManagerFiles(t.Context(), r.Dir)(); err != nil || len(r.Traces()) != 1 {
		t.Fatalf("traces %v, error %v", r.Traces(), err)
	}
	if got, err := os.ReadFile(r.Traces()[0]); string(got) != "first\ncut\nlast\n" {
		t.Errorf("got %q, %v", got, err)
	}
}
