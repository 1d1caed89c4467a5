package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/trace"
)

func TestTraceMaxSize(t *testing.T) {
	for text, want := range map[string]traceSize{"0": 0, "16Ki": 16384, "1.5Gi": 3 << 29, "20M": 20_000_000} {
		if got := defaultTraceSize; got.Set(text) != nil || got != want {
			t.Errorf("%s: got %d, want %d", text, got, want)
		}
	}
	for _, text := range []string{"", "Mi", "100", "100m", "100MB", "-1Gi", "100E", "much"} {
		if _, err := parse("--decision-trace-max-size=" + text); err == nil || !strings.Contains(err.Error(), `"--decision-trace-max-size" flag: use a size`) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func openedTrace(t *testing.T, path string, limit traceSize) *traceFile {
	t.Helper()
	file, err := openTrace(path, limit)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = file.Close() })
	return file
}

// writeActions writes the two lines of each action. The rules are numbered.
func writeActions(t *testing.T, file *traceFile, from, to int) {
	t.Helper()
	for i := from; i < to; i++ {
		r := decided(i, fmt.Sprint(i))
		r.Decision.Action, r.Result = model.DropHooks{Machine: "cp"}, trace.Result{State: trace.Refused, Reason: strings.Repeat("x", 900+i)}
		if err := errors.Join(file.Begin(r), file.Write(r)); err != nil {
			t.Fatal(err)
		}
	}
}

func recordsIn(t *testing.T, path string) (records []trace.DecisionRecord, size int) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for r := trace.NewReader(strings.NewReader(string(text))); ; {
		record, err := r.Next()
		if errors.Is(err, io.EOF) {
			return records, len(text)
		}
		if err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		records = append(records, record)
	}
}

func wantFiles(t *testing.T, path string, suffixes ...string) {
	t.Helper()
	got, err := filepath.Glob(path + "*")
	if want := path + strings.Join(suffixes, " "+path); err != nil || strings.Join(got, " ") != want {
		t.Fatalf("got files %s, want %s: %v", got, want, err)
	}
}

func TestEachFileOfATraceIsLimitedAndComplete(t *testing.T) {
	path := filepath.Join(t.TempDir(), "decisions")
	file := openedTrace(t, path, minTraceSize)
	settled := decided(0, "settled")
	settled.ControlPlane = "default/other"
	cutActions := 0
	for i := range 100 {
		writeActions(t, file, i, i+1)
		if err := file.Write(settled); err != nil {
			t.Fatal(err)
		}
		records, size := recordsIn(t, path)
		others := 0
		for _, r := range records {
			others += strings.Count(r.ControlPlane, "other")
		}
		if size > int(minTraceSize) || records[0].Outcome || others != 1 {
			t.Fatalf("after action %d: %d bytes, %d records of the settled control plane, first record %+v", i, size, others, records[0])
		}
		if records[0].Result.State == trace.Refused {
			cutActions++
		}
	}
	wantFiles(t, path, "", ".1")
	earlier, _ := recordsIn(t, path+".1")
	later, _ := recordsIn(t, path)
	var ended []int
	for _, r := range append(earlier, later...) {
		if r.Result.State == trace.Refused {
			ended = append(ended, len(r.Result.Reason)-900)
		}
	}
	if cutActions == 0 || len(ended) < 8 || ended[0] != 100-len(ended) || ended[len(ended)-1] != 99 {
		t.Errorf("%d files began within an action; outcomes: %v", cutActions, ended)
	}
}

func TestTraceFromBeforeTheLimitIsKept(t *testing.T) {
	path := filepath.Join(t.TempDir(), "decisions")
	writeActions(t, openedTrace(t, path, 0), 0, 50)
	file := openedTrace(t, path, minTraceSize)
	wantFiles(t, path, "")
	writeActions(t, file, 50, 100)
	wantFiles(t, path, "", ".1", ".old")
	if records, _ := recordsIn(t, path+".old"); len(records) != 100 {
		t.Errorf("%d records are kept", len(records))
	}
}

func TestTraceFollowsItsPath(t *testing.T) {
	path, link := filepath.Join(t.TempDir(), "decisions"), filepath.Join(t.TempDir(), "link")
	if err := os.Symlink(path, link); err != nil {
		t.Fatal(err)
	}
	leader, next := openedTrace(t, link, minTraceSize), openedTrace(t, link, minTraceSize)
	writeActions(t, leader, 0, 30)
	writeActions(t, next, 30, 31)
	wantFiles(t, link, "")
	wantFiles(t, path, "", ".1")
	if records, _ := recordsIn(t, path); len(records[len(records)-1].Result.Reason) != 930 {
		t.Error("the next leader writes to an earlier file")
	}
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	writeActions(t, next, 31, 32)
	if records, _ := recordsIn(t, path); len(records) != 2 {
		t.Errorf("%d records after the deletion", len(records))
	}
}

func TestTraceThatCannotRotateCountsLostRecords(t *testing.T) {
	path := filepath.Join(t.TempDir(), "decisions")
	if err := os.Mkdir(path+".1", 0o700); err != nil {
		t.Fatal(err)
	}
	file := openedTrace(t, path, minTraceSize)
	var err error
	for i := 0; err == nil && i < 100; i++ {
		err = file.Write(decided(i, fmt.Sprint(i)))
	}
	if _, size := recordsIn(t, path); err == nil || !strings.Contains(err.Error(), "--decision-trace-max-size=0") || size > int(minTraceSize) {
		t.Fatalf("%d bytes: %v", size, err)
	}
	if err := errors.Join(os.Remove(path+".1"), file.Write(decided(0, strings.Repeat("again", 10)))); err != nil {
		t.Fatal(err)
	}
	if records, _ := recordsIn(t, path); len(records) != 1 || records[0].Lost != 1 {
		t.Errorf("%+v", records)
	}
}

func TestTraceToAnOpenFileIsNotRotated(t *testing.T) {
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = log.Close() }()
	writeActions(t, openedTrace(t, fmt.Sprint("/dev/fd/", log.Fd()), minTraceSize), 0, 30)
	wantFiles(t, log.Name(), "")
	if records, _ := recordsIn(t, log.Name()); len(records) != 60 {
		t.Errorf("%d records", len(records))
	}
}
