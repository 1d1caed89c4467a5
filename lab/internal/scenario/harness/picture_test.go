package harness

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestDiff(t *testing.T) {
	before := map[string]string{"same": "1", "changed": "a\nb\nc", "shorter": "a\nb", "lost": "1"}
	after := map[string]string{"same": "1", "changed": "a\nX\nc", "shorter": "a", "new": "1"}
	want := []string{"changed was b, is X", "lost is missing", "new is new", "shorter was b, is nothing"}
	if got := cmp.Diff(want, Diff(before, after)); got != "" {
		t.Error(got)
	}
	if got := Diff(before, before); len(got) != 0 {
		t.Errorf("a map differs from itself: %v", got)
	}
}

func TestPicturesCompareMeaning(t *testing.T) {
	before := samplePicture("1", func(Fields) {})
	for name, test := range map[string]struct {
		change                func(Fields)
		specs, status, owners bool // whether they differ
	}{
		"moved":              {change: func(Fields) {}},
		"paused by the move": {change: func(o Fields) { _ = unstructured.SetNestedField(o, true, "spec", "paused") }},
		"label":              {change: set("metadata", "labels", "a", "c"), specs: true},
		"spec":               {change: set("spec", "version", VersionNew), specs: true},
		"status":             {change: set("status", "phase", "Pending"), status: true},
		"condition": {change: func(o Fields) {
			_ = unstructured.SetNestedSlice(o, []any{Fields{"type": "Ready", "status": "False", "reason": "NotReady"}}, "status", "conditions")
		}, status: true},
		"no status": {change: func(o Fields) { delete(o, "status") }, status: true},
		"owner": {change: func(o Fields) {
			_ = unstructured.SetNestedSlice(o, nil, "metadata", "ownerReferences")
		}, owners: true},
	} {
		t.Run(name, func(t *testing.T) {
			after := samplePicture("2", test.change)
			for what, pair := range map[string]struct {
				want bool
				got  []string
			}{
				"specs":  {test.specs, Diff(before.Specs(), after.Specs())},
				"status": {test.status, Diff(before.Status(), after.Status())},
				"owners": {test.owners, Diff(before.Owners(), after.Owners())},
			} {
				if differs := len(pair.got) > 0; differs != pair.want {
					t.Errorf("%s: %v", what, pair.got)
				}
			}
		})
	}
}

func TestDanglingOwnersAreFound(t *testing.T) {
	if got := samplePicture("1", func(Fields) {}).Dangling(); len(got) != 0 {
		t.Errorf("found %v in a whole picture", got)
	}
	moved := samplePicture("2", func(o Fields) {
		_ = unstructured.SetNestedSlice(o, []any{Fields{"kind": "MachineSet", "name": "s", "uid": "set-1"}}, "metadata", "ownerReferences")
	})
	if got := strings.Join(moved.Dangling(), ", "); got != "Machine m names MachineSet s" {
		t.Errorf("an owner of the other management cluster: %q", got)
	}
}

func TestSecretPrintsTellApartAndTellNothing(t *testing.T) {
	printOf := func(kind string, data Fields) string {
		secret := Object(SecretKind, "x-token", nil)
		secret.Object["type"], secret.Object["data"] = kind, data
		prints := (&Picture{Objects: map[string]*unstructured.Unstructured{"Secret x-token": secret}}).Secrets()
		if len(prints) != 1 {
			t.Fatalf("got %v", prints)
		}
		return prints["x-token"]
	}
	one := printOf("a", Fields{"value": "hidden", "more": ""})
	for _, other := range []string{
		printOf("b", Fields{"value": "hidden", "more": ""}), printOf("a", Fields{"value": "hiddeN", "more": ""}), printOf("a", Fields{"value": "hidden"}),
	} {
		if other == one {
			t.Error("different Secrets have the same print")
		}
	}
	if strings.Contains(one, "hidden") {
		t.Error("the print holds what is in the Secret")
	}
}

// sampleMachine is a Machine as the API server gives it, with the parts that a test cares for.
func sampleMachine(uid, owner string, change func(Fields)) *unstructured.Unstructured {
	object := Fields{
		"kind": "Machine",
		"metadata": Fields{
			"name": "m", "uid": uid, "resourceVersion": uid, "labels": Fields{"a": "b"},
			"ownerReferences": []any{Fields{"kind": "MachineSet", "name": "s", "uid": owner, "controller": true}},
		},
		"spec": Fields{"version": VersionOld},
		"status": Fields{
			"observedGeneration": int64(1), "phase": "Running",
			"conditions": []any{Fields{"type": "Ready", "status": "True", "reason": "Ready", "lastTransitionTime": uid}},
		},
	}
	change(object)
	return &unstructured.Unstructured{Object: object}
}

func samplePicture(uid string, change func(Fields)) *Picture {
	set := &unstructured.Unstructured{Object: Fields{"kind": "MachineSet", "metadata": Fields{"name": "s", "uid": "set-" + uid}}}
	return &Picture{Objects: map[string]*unstructured.Unstructured{"Machine m": sampleMachine(uid, "set-"+uid, change), "MachineSet s": set}}
}

func set(path ...string) func(Fields) {
	return func(o Fields) { _ = unstructured.SetNestedField(o, path[len(path)-1], path[:len(path)-1]...) }
}
