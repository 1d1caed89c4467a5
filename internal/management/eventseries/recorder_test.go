package eventseries

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/events"
)

// objects keeps what events are about.
type objects []runtime.Object

// Eventf implements events.EventRecorder.
func (o *objects) Eventf(regarding, related runtime.Object, _, _, _, _ string, _ ...any) {
	*o = append(*o, regarding, related)
}

func TestReferencesHaveNoVersion(t *testing.T) {
	var got objects
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: "b", UID: "c", ResourceVersion: "7"}}
	Recorder(&got, scheme.Scheme).Eventf(pod, nil, "Normal", "Reason", "Action", "note")
	want := objects{&corev1.ObjectReference{APIVersion: "v1", Kind: "Pod", Namespace: "a", Name: "b", UID: "c"}, nil}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// A longer action would be refused, and one that is only cut would merge events.
func TestActionsFitAndStayApart(t *testing.T) {
	long := strings.Repeat("ä", 100)
	one, other := short(long+"1"), short(long+"2")
	if one == other || len(one) > maxAction || len(other) > maxAction {
		t.Errorf("%q and %q", one, other)
	}
	if got := short("delete Machine cp-a"); got != "delete Machine cp-a" {
		t.Errorf("a short action becomes %q", got)
	}
}

// The events API refuses a longer note, and the event would be lost.
func TestNotesFit(t *testing.T) {
	got := events.NewFakeRecorder(1)
	Recorder(got, scheme.Scheme).Eventf(&corev1.Pod{}, nil, "Warning", "Reason", "Action", "%s", "9%"+strings.Repeat("ä", 1000))
	if event, want := <-got.Events, "Warning Reason 9%"+strings.Repeat("ä", 509)+"..."; event != want {
		t.Errorf("got %q, want %q", event, want)
	}
}
