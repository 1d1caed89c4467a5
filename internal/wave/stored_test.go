package wave

import (
	"encoding/json"
	"reflect"
	"testing"
)

// Records as 7bd024d4 has written them.
const (
	storedPending    = `{"revision":2,"generation":2,"fields":{"files":{"value":"bad","revision":2,"known":[{"value":"old","hasLasted":true},{"value":"bad"}]}}}`
	storedSoaked     = `{"revision":2,"worked":2,"generation":2,"fields":{"files":{"value":"bad","revision":2,"known":[{"value":"old","hasLasted":true},{"value":"bad"}]}}}`
	storedRolledBack = `{"revision":3,"worked":3,"generation":3,"fields":{"files":{"value":"old","revision":3,"returned":true,"previous":"bad","known":[{"value":"old","hasLasted":true},{"value":"bad","hasLasted":true,"wasUndone":true,"failedIn":3}]}}}`
	storedReverted   = `{"revision":3,"generation":3,"fields":{"files":{"value":"old","revision":3,"returned":true,"previous":"bad","known":[{"value":"old","hasLasted":true},{"value":"bad","wasUndone":true,"failedIn":3}]}}}`
	storedCorrected  = `{"revision":3,"worked":3,"generation":3,"fields":{"args":{"value":"fix","revision":3,"known":[{"hasLasted":true},{"value":"fix"}]},"files":{"value":"bad","revision":2,"known":[{"value":"old","hasLasted":true},{"value":"bad","failedIn":2}],"corrections":["args"]}}}`
	storedReplaced   = `{"revision":4,"worked":4,"generation":4,"fields":{"files":{"value":"good","revision":4,"known":[{"value":"old","hasLasted":true},{"value":"bad","failedIn":3},{"value":"x","failedIn":4},{"value":"good"}]}}}`
	storedAtRest     = `{"revision":1,"generation":1,"fields":{"files":{"value":"old"}}}`
	storedGap        = `{"revision":1,"generation":3,"hasGap":true,"fields":{"files":{"value":"old"}}}`
)

func TestRecordsOfEarlierReleases(t *testing.T) {
	withFix := Settings{"files": "bad", "args": "fix"}
	for name, c := range map[string]struct {
		canary, production string
		runs, wants        Settings
		want               Reason
	}{
		"a good change":                {storedSoaked, storedPending, files("bad"), files("bad"), Open},
		"a rollback":                   {storedRolledBack, storedPending, files("old"), files("bad"), Stopped},
		"a rollback and an item":       {storedRolledBack, storedPending, files("old"), files("bad and more"), Stopped},
		"a revert everywhere":          {storedRolledBack, storedReverted, files("old"), files("next"), Open},
		"a missing correction":         {storedCorrected, storedPending, withFix, files("bad"), Stopped},
		"a correction everywhere":      {storedCorrected, storedPending, withFix, withFix, Open},
		"a replaced value":             {storedReplaced, storedPending, files("good"), files("bad"), Stopped},
		"its replacement":              {storedReplaced, storedPending, files("good"), files("good"), Open},
		"a history that is over":       {storedReplaced, storedAtRest, files("good"), files("own"), Open},
		"a rollback, then a promotion": {storedRolledBack, storedAtRest, files("old"), files("own"), Stopped},
		"a gap":                        {storedGap, storedPending, files("old"), files("bad"), Stopped},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, c.runs, files("old"))
			for i, text := range []string{c.canary, c.production} {
				f.members[i].Record, _ = Parse(text, f.now)
			}
			revision := f.members[canary].Record.Revision
			f.give(production, c.wants)
			f.complete(canary, c.runs)
			f.expect(c.want, c.want)
			if got := f.members[canary].Record.Revision; got != revision {
				t.Errorf("revision %d has become %d, which ends a pass", revision, got)
			}
		})
	}
}

func TestRecordSurvivesItsText(t *testing.T) {
	f := newFleet(t, files("old"), files("old"))
	f.give(production, files("bad"))
	f.give(canary, files("bad"))
	f.give(canary, files("other"))
	for _, m := range f.members {
		text, err := json.Marshal(m.Record)
		if got, isValid := Parse(string(text), f.now.Add(soak)); err != nil || !isValid || !reflect.DeepEqual(got, m.Record) {
			t.Errorf("%s opens as %+v (%v)", text, got, err)
		}
	}
}
