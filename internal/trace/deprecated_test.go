package trace_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/trace"
)

// everyField returns a trace from the Writer of that version. The first record has a value
// in every field, mostly true or the name of the field. Then comes each kind of action.
func everyField(t *testing.T, version string) string {
	t.Helper()
	text, err := os.ReadFile("testdata/" + version + "-every-field.ndjson")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func firstRecord(t *testing.T, text string) (trace.DecisionRecord, *trace.Reader) {
	t.Helper()
	r := trace.NewReader(strings.NewReader(text))
	record, err := r.Next()
	if err != nil {
		t.Fatal(err)
	}
	return record, r
}

func TestEveryFieldOfEarlierVersionsIsKept(t *testing.T) {
	v2 := everyField(t, "v2")
	for version, text := range map[int]string{1: strings.ReplaceAll(v2, `{"v":2`, `{"v":1`), 2: v2, 3: everyField(t, "v3")} {
		r, reader := firstRecord(t, text)
		s, machine := r.Observation, r.Observation.Machines[0]
		member, second := s.Etcd.Members.Value[0], s.Now.Add(-time.Second)
		for name, pair := range map[string][2]any{
			"version":   {reader.Version(), version},
			"release":   {reader.OtherRelease(), true},
			"unused":    {reader.Unused(), []string{"Machine Name runs RKE2's removal controller"}},
			"datastore": {s.ControlPlane.Datastore, model.Inaccessible},
			"priority":  {machine.DeletionPriority, true},
			"seen for":  {machine.SeenFor, 10 * time.Minute},
			"unhealthy": {*machine.Unhealthy, model.RemediationRequest{Since: second, Why: "Why", First: true, ByDrover: version == 3}},
			"node": {machine.Node.Value, model.Node{
				Exists: true, Ready: model.ConditionTrue, ReadySince: second,
				Excluded: true, ExcludedFor: 7 * time.Second, RemovalRequested: true, RemovalRequestedFor: 3 * time.Second,
			}},
			"pending":    {member.HostDeletionPending, true},
			"node ready": {member.NodeReady, model.ConditionFalse},
			"unmatched":  {member.UnmatchedFor, 90 * time.Second},
			"numbers":    {[]uint64{member.ID, member.Lag}, []uint64{1<<64 - 1, 1<<64 - 1}},
			"operator":   {r.Decision.Waits[0].NeedsOperator, true},
			"known data": {s.Cluster.BootstrapData.Known, version == 3},
			"reason":     {s.Cluster.BootstrapData.Reason == trace.NotRecorded, version < 3},
		} {
			if !reflect.DeepEqual(pair[0], pair[1]) {
				t.Errorf("version %d, %s: got %+v, want %+v", version, name, pair[0], pair[1])
			}
		}
	}
}

func TestEveryActionOfEarlierVersionsIsKept(t *testing.T) {
	for _, version := range []string{"v2", "v3"} {
		records := read(t, bytes.NewBufferString(everyField(t, version)))[1:]
		var got []string
		for i := 0; i < len(records); i += 2 {
			text := model.KindOf(records[i].Decision.Action)
			if removal, ok := records[i].Decision.Action.(model.RemoveMember); ok {
				text += ": " + string(removal.Precondition)
			}
			got = append(got, text)
			if next := records[i+1]; records[i].Result.State != trace.Begun || !next.Outcome || next.Result != (trace.Result{State: trace.Failed, Reason: "Reason"}) {
				t.Errorf("%s: outcome of %s: %+v", version, text, next)
			}
		}
		want := []string{
			"CreateMachine", "DeleteMachine", "RestoreHooks", "ExcludeFromLoadBalancers", "ReleasePreDrainHook", "MoveLeader", "RequestMemberRemoval",
			"RemoveMember: " + string(model.Drained), "RemoveMember: " + string(model.HostFailed), "RemoveMember: " + string(model.NoMachine),
			"ReleasePreTerminateHook", "DropHooks", "FinishDeletion",
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s:\ngot  %q\nwant %q", version, got, want)
		}
	}
}

// A key of the model is a key of the trace, so a rename would lock out the traces of f8f0bc6.
func TestEveryKeyOfVersion4IsKept(t *testing.T) {
	for line := range strings.Lines(everyField(t, "v4")) {
		record, _ := firstRecord(t, line)
		again, err := json.Marshal(record)
		if err != nil {
			t.Fatal(err)
		}
		var released, today map[string]any
		if err := errors.Join(json.Unmarshal([]byte(line), &released), json.Unmarshal(again, &today)); err != nil {
			t.Fatal(err)
		}
		delete(released, "v")
		kept := leaves("", today, map[string]any{})
		for path, want := range leaves("", released, map[string]any{}) {
			if kept[path] != want {
				t.Errorf("%s: got %v, want %v", path, kept[path], want)
			}
		}
	}
}

// leaves adds each plain value of a JSON document to out, under its path.
func leaves(path string, value any, out map[string]any) map[string]any {
	switch v := value.(type) {
	case map[string]any:
		for key, child := range v {
			leaves(path+"."+key, child, out)
		}
	case []any:
		for i, child := range v {
			leaves(fmt.Sprintf("%s[%d]", path, i), child, out)
		}
	default:
		out[path] = v
	}
	return out
}

func TestOtherValuesOfVersion2(t *testing.T) {
	r, reader := firstRecord(t, strings.NewReplacer(
		`"hiddenEtcd":true,`, "", `"memberAnnotated":true,"removesMembers":true`, `"removesMembers":false`, `"ready":"yes"`, `"ready":"unclear"`,
		`"excludedAt":"2026-12-01T09:59:53Z",`, "", `"removalAskedAt":"2026`, `"removalAskedAt":"2027`,
	).Replace(everyField(t, "v2")))
	node := r.Observation.Machines[0].Node.Value
	// A label without a time was set long ago, and a time in the future just now.
	if r.Observation.ControlPlane.Datastore != model.External || node.Ready != model.ConditionUnknown || node.ExcludedFor < time.Hour || node.RemovalRequestedFor != 0 {
		t.Errorf("datastore %q, Node %+v", r.Observation.ControlPlane.Datastore, node)
	}
	if want := []string{"the Node of Machine Name lacks the annotations of its etcd member"}; !reflect.DeepEqual(reader.Unused(), want) {
		t.Errorf("unused: %q", reader.Unused())
	}
}

func TestDamagedRecordOfVersion2IsRefused(t *testing.T) {
	for from, to := range map[string]string{`"excludedAt":"2026`: `"excludedAt":"then`, `"hiddenEtcd":true`: `"hiddenEtcd":"no"`, `"doomed"`: `"lost"`, `"machines":[`: `"machines":[7,`} {
		_, err := trace.NewReader(strings.NewReader(strings.Replace(everyField(t, "v2"), from, to, 1))).Next()
		if err == nil || !strings.HasPrefix(err.Error(), "line 1: ") {
			t.Errorf("%s: %v", to, err)
		}
	}
}

func TestRecordsSurviveDamageAroundThem(t *testing.T) {
	good := strings.TrimSpace(written(t, at(0)).String())
	for name, c := range map[string]struct{ text, want string }{
		"empty":            {"", ""},
		"CRLF":             {good + "\r\n\r\n" + good + "\r\n", "record, record"},
		"byte order marks": {"\ufeff" + good + "\n\ufeff" + good, "record, record"},
		"zeros":            {good + "\n\x00\x00\x00" + good, "record, record"},
		"torn in a string": {good[:25] + good + "\n" + good, "line 1: incomplete JSON object, record, record"},
		"torn at a value":  {`{"v":` + good, "line 1: incomplete JSON object, record"},
		"torn, then zeros": {good[:25] + "\x00\x00" + good, "line 1: incomplete JSON object, record"},
		"torn twice":       {good[:6] + good[:3] + good, "line 1: incomplete JSON object, record"},
		"huge":             {good + "\n" + strings.Repeat("x", 33<<20) + "\n" + good, "record, line 2: the line has more than 32 MiB, and is no record, record"},
		"long record":      {strings.Replace(good, `"uid":"`, `"uid":"`+strings.Repeat("x", 1<<20), 1), "record"},
		"UTF-16":           {"\xff\xfe{\x00", "line 1: the file is in UTF-16: convert the file to UTF-8"},
	} {
		var got []string
		for r := trace.NewReader(strings.NewReader(c.text)); ; {
			_, err := r.Next()
			if errors.Is(err, io.EOF) {
				break
			}
			if err != nil {
				got = append(got, err.Error())
			} else {
				got = append(got, "record")
			}
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
