// Package eventseries records events so that repeated events form a series, and
// different events do not.
//
// The events API merges events with the same objects, type, reason and action
// into a series, which keeps the note of the first event. Every event therefore
// needs an action that identifies the event, as in "delete Machine cp-a".
package eventseries

import (
	"fmt"
	"hash/fnv"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/tools/reference"

	"github.com/drover-project/drover/internal/input/shorten"
)

// The maximum lengths in the events API, in bytes.
const (
	maxAction = 128
	maxNote   = 1024
)

// Recorder returns a recorder that accepts actions and notes of any length, and removes
// resource versions from object references. With resource versions, every update
// of an object would start a new series.
func Recorder(recorder events.EventRecorder, scheme *runtime.Scheme) events.EventRecorder {
	return series{EventRecorder: recorder, scheme: scheme}
}

type series struct {
	events.EventRecorder
	scheme *runtime.Scheme
}

// Eventf implements events.EventRecorder.
func (r series) Eventf(regarding, related runtime.Object, kind, reason, action, note string, args ...any) {
	note = shorten.To(maxNote, fmt.Sprintf(note, args...))
	r.EventRecorder.Eventf(r.reference(regarding), r.reference(related), kind, reason, short(action), "%s", note)
}

// Note returns a note with an ending, such as a link, that stays whole if the text is too long.
func Note(text, ending string) string { return shorten.To(maxNote-len(ending), text) + ending }

// short returns an action that fits the events API. A hash replaces the end of a
// long action.
func short(action string) string {
	if len(action) <= maxAction {
		return action
	}
	hash := fnv.New32a()
	hash.Write([]byte(action))
	end := fmt.Sprintf(" %08x", hash.Sum32())
	return shorten.To(maxAction-len(end), action) + end
}

// reference returns a reference to the object, or the object itself if there is
// an error, which the recorder then reports.
func (r series) reference(obj runtime.Object) runtime.Object {
	ref, err := reference.GetReference(r.scheme, obj)
	if err != nil {
		return obj
	}
	ref.ResourceVersion = ""
	return ref
}
