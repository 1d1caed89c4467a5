package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/trace"
)

// earlierTrace returns a trace that an earlier build wrote: v2-first-server by its
// manager, the others by its planner and trace writer in its model.
func earlierTrace(t *testing.T, name string) string {
	t.Helper()
	return fileText(t, "../../internal/plugin/replay/testdata/"+name+".ndjson")
}

func fileText(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func replayText(t *testing.T, text string) (string, error) {
	t.Helper()
	return callReplay(t, textFile(t, text))
}

func textFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "trace.ndjson")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestReplayOfEarlierVersions(t *testing.T) {
	const otherwise = " records match the model\n  On 1 record of another release, today's planner would decide otherwise:\n  line 2 "
	for name, want := range map[string]string{
		"v1-rollout":          "15 records match the model\n",
		"v2-first-server":     "5 records match the model\n",
		"v2-without-surge":    "6 records match the model\n",
		"v2-unreachable-host": "2 records match the model\n",
		"v3-removal":          "15 records match the model\n",
		"v2-removal-by-call": "4" + otherwise + "(version 2): ask RKE2 to remove etcd member 1 of Machine cp-2 (remove_member_safely); " +
			"recorded: remove etcd member node-cp-2-0000000a (1) of Machine cp-2 through another voter (member_is_removed_by_the_safe_path)\n" +
			"    the record also says: Machine cp-2 runs RKE2's removal controller\n",
	} {
		if out, err := replayText(t, earlierTrace(t, name)); err != nil || out != "default/cp: "+want {
			t.Errorf("%s: %v\n%s", name, err, out)
		}
	}
	for name, c := range map[string]struct {
		code int
		want string
	}{
		"v2-failed-host":            {0, "17 records match the model\n  On 3 records of another release"},
		"v2-external-datastore":     {0, "7 records match the model\n  On 2 records of another release, today's planner would decide otherwise:\n  line 3 (version 2): remove the deletion hooks, and delete all"},
		"v2-inaccessible-etcd":      {exitFailure, "5 records, none with a member list"},
		"restore-without-survivors": {0, "19" + otherwise + "(version 4): refuse restore prod-1"},
	} {
		if out, err := replayText(t, earlierTrace(t, name)); code(err) != c.code || !strings.Contains(out, c.want) {
			t.Errorf("%s: %v\n%s", name, err, out)
		}
	}
}

// After each upgrade, the manager appends to the same file.
func TestReplayOfMixedVersions(t *testing.T) {
	now := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	deleted := atRest(now.Add(time.Minute))
	deleted.Machines[0].Deleting, deleted.Machines[0].DeletingSince = true, now
	first, rest, _ := strings.Cut(fileText(t, traced(t, atRest(now), deleted)), "\n")
	first = strings.NewReplacer(fmt.Sprintf(`"v":4,"revision":%d`, trace.Revision), `"v":2`, `"True"`, `"yes"`).Replace(first)
	out, err := replayText(t, earlierTrace(t, "v1-rollout")+first+"\n"+earlierTrace(t, "v3-removal")+rest)
	if want := "default/cp: 15 records match the model\ndefault/cp: 15 records match the model\ndemo/cp: 2 records match the model\n"; err != nil || out != want {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestReplayMustRepeatTheDecisionsOfThisRelease(t *testing.T) {
	text := strings.Replace(fileText(t, traced(t, atRest(time.Now()))), `"rule":"settled"`, `"rule":"hold_rollout"`, 1)
	if out, err := replayText(t, text); code(err) != exitViolation || !strings.Contains(out, "line 1: the planner would decide otherwise today") {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestReplayShowsAGapInAnEarlierVersion(t *testing.T) {
	lines := strings.SplitAfter(earlierTrace(t, "v2-without-surge"), "\n")
	impossible := strings.ReplaceAll(lines[0], `"initialized":true,`, "")
	var out strings.Builder
	var withoutFaults replaying // keeps the search short
	if err := withoutFaults.run(t.Context(), "-", strings.NewReader(lines[0]+impossible), &out); code(err) != exitViolation || !strings.Contains(out.String(), "line 2: the model can't get from") {
		t.Errorf("%v\n%s", err, &out)
	}
}

func TestReplayKeepsWhatItCanRead(t *testing.T) {
	text := earlierTrace(t, "v2-first-server")
	out, err := replayText(t, strings.Repeat(`{"v":5}`+"\n", 12)+text)
	if code(err) != exitFailure || !strings.Contains(err.Error(), "12 lines skipped, first line 1: the record is of version 5") ||
		strings.Count(out, "skipped line") != 10 || !strings.HasSuffix(out, "5 records match the model\n") {
		t.Errorf("%v\n%s", err, out)
	}
	outcome := strings.SplitAfter(text, "\n")[1]
	for _, text := range []string{"", outcome} {
		if out, err := replayText(t, text); code(err) != exitFailure || err.Error() != "the trace has no records" {
			t.Errorf("%q: %v\n%s", text, err, out)
		}
	}
	if _, err := callReplay(t, t.TempDir()); code(err) != exitFailure {
		t.Errorf("a folder: %v", err)
	}
}

// The trace is the beginning of the scenario ssh-hosts. The first API server and its member respond for two minutes
// before k0smotron writes the provider ID into the Node.
func TestReplayOfANodeWithoutAProviderID(t *testing.T) {
	const want = "default/demo: 7 records match the model"
	if out, err := replayText(t, earlierTrace(t, "late-provider-id")); err != nil || !strings.HasPrefix(out, want) {
		t.Errorf("%v\n%s", err, out)
	}
}
