package probe

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
)

func TestPopulationRemembersWhatWasThereShortly(t *testing.T) {
	p := &Population{ever: map[types.UID]string{}, left: map[types.UID]string{}}
	object := func(name string, id types.UID) *unstructured.Unstructured {
		o := &unstructured.Unstructured{}
		o.SetKind("Pod")
		o.SetName(name)
		o.SetUID(id)
		return o
	}
	known := map[types.UID]bool{"1": true, "2": true, "3": true}
	for id := range known {
		p.take(seen[*unstructured.Unstructured]{now: object("p"+string(id), id)})
	}
	if got := p.Changes(known); len(got) != 0 || p.Ever() != 3 {
		t.Fatalf("idle: %d objects, changes %v", p.Ever(), got)
	}
	p.take(seen[*unstructured.Unstructured]{now: object("short", "4")})
	p.take(seen[*unstructured.Unstructured]{now: object("short", "4"), gone: true})
	deleting := object("p2", "2")
	deleting.SetDeletionTimestamp(&metav1.Time{Time: zero})
	p.take(seen[*unstructured.Unstructured]{now: deleting})
	// Replaced under its name.
	p.take(seen[*unstructured.Unstructured]{now: object("p3", "3"), gone: true})
	p.take(seen[*unstructured.Unstructured]{now: object("p3", "5")})
	want := "Pod p2 left, Pod p3 came, Pod p3 left, Pod short came, Pod short left"
	if got := strings.Join(p.Changes(known), ", "); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
