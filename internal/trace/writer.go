package trace

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// Writer writes each record as one line and with one call of Write, so that
// several writers may append to one file. A Writer is safe for concurrent use.
type Writer struct {
	mu  sync.Mutex
	out io.Writer
	// torn is true when the last line may be incomplete.
	torn     bool
	previous map[string]*previous
}

// Rotator is an output that continues in a new file when a file is full.
type Rotator interface {
	// MakeRoom begins a new file unless the current file has room for size bytes, and
	// reports whether a new file was begun.
	MakeRoom(size int) (bool, error)
}

// previous is the last record of a control plane.
type previous struct {
	uid string
	// said is the part of the last written record that is compared with the next record. It is nil when the last record
	// could not be written, or is in an earlier file.
	said *essence
	// held is the last omitted record. The fields unchanged and lastSeen are
	// about the omitted records before it.
	held      *DecisionRecord
	unchanged int
	lastSeen  time.Time
	lost      int
}

// NewWriter returns a Writer to out. If out is a Rotator, no record depends on a record
// in an earlier file.
func NewWriter(out io.Writer) *Writer { return &Writer{out: out, previous: map[string]*previous{}} }

// Write writes the record unless it equals the last record of the control
// plane. The Writer copies the record.
func (w *Writer) Write(r DecisionRecord) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.write(r)
}

func (w *Writer) write(r DecisionRecord) error {
	r = inUTC(r)
	now := essenceOf(r)
	f := w.previous[r.ControlPlane]
	var err error
	if f != nil && f.uid != r.UID {
		// Another control plane has got the name.
		err = w.flush(f)
		f = nil
	}
	if f == nil {
		f = &previous{uid: r.UID}
		w.previous[r.ControlPlane] = f
	}
	f.leaveOut()
	if f.said != nil && reflect.DeepEqual(*f.said, now) {
		f.held = &r
		return err
	}
	return errors.Join(err, w.put(f, r, now))
}

// Begin writes the record of an action that is about to be carried out. Nothing
// is written if the last record has the same observation and decision. The
// caller passes the outcome to Write, as a complete record.
func (w *Writer) Begin(r DecisionRecord) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	r.Result = Result{State: Begun}
	f := w.previous[r.ControlPlane]
	hasLastRecord := f != nil && f.uid == r.UID && f.said != nil
	if hasLastRecord && f.said.sameDecision(essenceOf(inUTC(r))) {
		return nil
	}
	return w.write(r)
}

// Flush writes the last omitted record of each control plane.
func (w *Writer) Flush() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(w.previous)) {
		errs = append(errs, w.flush(w.previous[name]))
	}
	return errors.Join(errs...)
}

// Forget writes the last omitted record of one control plane, given as
// namespace/name, and removes its state.
func (w *Writer) Forget(controlPlane string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	f := w.previous[controlPlane]
	if f == nil {
		return nil
	}
	delete(w.previous, controlPlane)
	return w.flush(f)
}

func (w *Writer) flush(f *previous) error {
	if f.held == nil {
		return nil
	}
	last := *f.held
	f.held = nil
	return w.put(f, last, essenceOf(last))
}

// leaveOut counts the held record, if any, as an omitted record.
func (f *previous) leaveOut() {
	if f.held != nil {
		f.unchanged++
		f.lastSeen = f.held.Time
		f.held = nil
	}
}

func (w *Writer) put(f *previous, r DecisionRecord, now essence) error {
	r.Unchanged = f.unchanged
	r.LastSeen = f.lastSeen
	r.Lost = f.lost
	outcome := f.said != nil && f.said.Result.State == Begun && f.said.sameDecision(now)
	if err := w.line(r, outcome); err != nil {
		f.said = nil
		f.lost++
		return fmt.Errorf("record of the decision about %s: %w", r.ControlPlane, err)
	}
	*f = previous{uid: f.uid, said: &now}
	return nil
}

// line writes the record, or only its outcome if the action is in the same file.
func (w *Writer) line(r DecisionRecord, outcome bool) error {
	text, err := w.encode(r, outcome)
	if err != nil {
		return err
	}
	rotated, err := w.makeRoom(len(text))
	if err != nil {
		return err
	}
	if rotated {
		if text, err = w.encode(r, false); err != nil {
			return err
		}
	}
	_, err = w.out.Write(text)
	w.torn = err != nil
	return err
}

// makeRoom reports whether a new file was begun. Each control plane then writes its
// next decision, also a settled one.
func (w *Writer) makeRoom(size int) (bool, error) {
	out, ok := w.out.(Rotator)
	if !ok {
		return false, nil
	}
	rotated, err := out.MakeRoom(size)
	if rotated {
		w.torn = false
		for _, f := range w.previous {
			f.said = nil
		}
	}
	return rotated, err
}

func (w *Writer) encode(r DecisionRecord, outcome bool) ([]byte, error) {
	if outcome {
		r.Outcome = true
		r.Observation = model.Observation{}
		r.Decision = model.Decision{}
	}
	var b bytes.Buffer
	if w.torn {
		b.WriteByte('\n')
	}
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	err := e.Encode(line{V: Version, Revision: Revision, DecisionRecord: r})
	return []byte(releasedKeys.Replace(b.String())), err
}
