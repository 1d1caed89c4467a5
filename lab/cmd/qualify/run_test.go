package main

import (
	"io"
	"testing"

	"github.com/drover-project/drover/lab/internal/qualify"
)

func TestWhenTheCommandFails(t *testing.T) {
	for name, test := range map[string]struct {
		record         qualify.Record
		runs, verifies bool
	}{
		"passed":  {qualify.Record{Attempts: []qualify.Attempt{{Passed: true}}}, true, true},
		"flaky":   {qualify.Record{Attempts: []qualify.Attempt{{}, {Passed: true}}}, true, true},
		"failed":  {qualify.Record{Attempts: []qualify.Attempt{{}}}, false, false},
		"pending": {qualify.Record{}, false, false},
		"lacking": {qualify.Record{Lacks: []string{"root"}}, true, false},
		"in part": {qualify.Record{Skipped: []string{"TestA"}}, true, false},
	} {
		for o, succeeds := range map[options]bool{{}: test.runs, {verify: true}: test.verifies, {list: true}: true} {
			if err := o.conclude(&qualify.Result{Records: []*qualify.Record{&test.record}}, io.Discard); (err == nil) != succeeds {
				t.Errorf("%s with %+v: got the error %v", name, o, err)
			}
		}
	}
}
