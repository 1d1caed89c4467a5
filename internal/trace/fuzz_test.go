package trace_test

import (
	"errors"
	"io"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/drover-project/drover/internal/trace"
)

// FuzzTraces puts any text between two records, which must survive. Each record in the text must stay the same when it
// is written and read again, also after two writes that a power failure has torn.
func FuzzTraces(f *testing.F) {
	for _, version := range []string{"v2", "v3", "v4"} {
		text, err := os.ReadFile("testdata/" + version + "-every-field.ndjson")
		if err != nil {
			f.Fatal(err)
		}
		for line := range strings.Lines(string(text)) {
			f.Add(line, uint16(len(line)/2), uint16(0), uint8(0))
		}
	}
	good := written(f, at(0)).String()
	f.Fuzz(func(t *testing.T, text string, firstCut, secondCut uint16, zeros uint8) {
		records := survivors(t, good+text+"\n"+good)
		if len(records) < 2 || !reflect.DeepEqual(records[0], at(0)) || !reflect.DeepEqual(records[len(records)-1], at(0)) {
			t.Fatalf("a record beside the text is lost: %+v", records)
		}
		for _, record := range records[1 : len(records)-1] {
			record.Unchanged, record.Lost, record.LastSeen = 0, 0, at(0).LastSeen // The Writer sets these.
			line := written(t, record).String()
			torn := func(cut uint16) string { return line[:int(cut)%(len(line)-1)] + strings.Repeat("\x00", int(zeros%4)) }
			file := torn(firstCut) + torn(secondCut) + line
			if diff := cmp.Diff([]trace.DecisionRecord{record}, survivors(t, file), cmp.Exporter(func(reflect.Type) bool { return true })); diff != "" {
				t.Errorf("%q:\n%s", file, diff)
			}
		}
	})
}

// survivors returns the records of a file with invalid lines.
func survivors(t *testing.T, file string) []trace.DecisionRecord {
	var out []trace.DecisionRecord
	for r := trace.NewReader(strings.NewReader(file)); ; {
		switch record, err := r.Next(); {
		case err == nil:
			out = append(out, record)
		case errors.Is(err, io.EOF):
			return out
		case !errors.As(err, &trace.LineError{}):
			t.Fatal(err)
		}
	}
}
