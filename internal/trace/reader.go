package trace

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// ErrIncomplete is returned for an incomplete line: the process was killed while
// writing. An action after that line has not begun, or the record before it has
// the state Begun.
var ErrIncomplete = errors.New("incomplete JSON object")

// NotRecorded is the reason of a fact that the version of a record does not have.
const NotRecorded = "not recorded in this version of the trace"

// maxLine limits the memory for a file that is no trace. A record has a few kilobytes.
const maxLine = 32 << 20

// LineError is the error for a line without a valid record. The other lines can be read.
type LineError struct {
	// Line is the number of the line, from 1.
	Line int
	Err  error
}

// Error implements error.
func (e LineError) Error() string { return fmt.Sprintf("line %d: %v", e.Line, e.Err) }

// Unwrap returns the cause.
func (e LineError) Unwrap() error { return e.Err }

// Reader reads the records of every version up to Version, also from one file.
type Reader struct {
	in   *bufio.Reader
	line int
	// rest is a record that follows an incomplete record on the same line.
	rest []byte
	// last and revision describe the last record.
	last     migration
	revision int
}

// NewReader returns a Reader of a file of records.
func NewReader(in io.Reader) *Reader { return &Reader{in: bufio.NewReader(in)} }

// Line returns the number of the line that Next read last, from 1.
func (r *Reader) Line() int { return r.line }

// Version returns the version in which the last record was written.
func (r *Reader) Version() int { return r.last.version }

// OtherRelease reports whether the last record is from another planner than that of Revision.
func (r *Reader) OtherRelease() bool { return r.last.version != Version || r.revision != Revision }

// Unused returns the facts of the last record that have no field in a DecisionRecord, in words.
func (r *Reader) Unused() []string { return r.last.unused }

// Next returns the next record in the form of Version, and io.EOF after the last one.
// After a LineError, the next call continues with the following record. Any other error
// ends the file. Empty lines are skipped.
func (r *Reader) Next() (DecisionRecord, error) {
	text := r.rest
	r.rest = nil
	for len(text) == 0 {
		var err error
		if text, err = r.readLine(); err != nil {
			return DecisionRecord{}, err
		}
	}
	record, err := r.decode(text)
	if err == nil {
		return record, nil
	}
	// Strings have no bare quotes, so these bytes can only begin a record.
	if next := bytes.Index(text[1:], []byte(`{"v":`)) + 1; next > 0 && isTorn(text[:next]) {
		r.rest = text[next:]
		err = ErrIncomplete
	}
	return DecisionRecord{}, LineError{r.line, err}
}

// readLine returns the next line without white space, without a byte order mark, and
// without the zeros that a file system can leave after a power failure.
func (r *Reader) readLine() ([]byte, error) {
	var text []byte
	err := bufio.ErrBufferFull
	for errors.Is(err, bufio.ErrBufferFull) {
		var part []byte
		part, err = r.in.ReadSlice('\n')
		if len(text) <= maxLine {
			text = append(text, part...)
		}
	}
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("after line %d: %w", r.line, err)
	}
	if len(text) == 0 {
		return nil, io.EOF
	}
	r.line++
	if r.line == 1 && bytes.HasPrefix(text, []byte{0xff, 0xfe}) { // as > of Windows PowerShell writes
		return nil, errors.New("line 1: the file is in UTF-16: convert the file to UTF-8")
	}
	if len(text) > maxLine {
		return nil, LineError{r.line, fmt.Errorf("the line has more than %d MiB, and is no record", maxLine>>20)}
	}
	return bytes.Trim(text, " \t\r\n\x00\ufeff"), nil
}

// isTorn reports whether a text is the start of a record. Zeros of a power failure may follow, and further starts that
// are too short to be found.
func isTorn(text []byte) bool {
	return endsEarly(text[:1+len(bytes.TrimRight(text[1:], "\x00{\"v"))])
}

// endsEarly reports whether the only fault of a text is its early end.
func endsEarly(text []byte) bool {
	return errors.Is(json.NewDecoder(bytes.NewReader(text)).Decode(&json.RawMessage{}), io.ErrUnexpectedEOF)
}

// decode parses one line. Unknown fields are an error.
func (r *Reader) decode(text []byte) (DecisionRecord, error) {
	var version struct{ V int }
	err := json.Unmarshal(text, &version)
	r.last = migration{version: version.V}
	switch {
	case err != nil && endsEarly(text):
		return DecisionRecord{}, ErrIncomplete
	case err != nil:
		return DecisionRecord{}, fmt.Errorf("invalid JSON object: %w", err)
	case version.V < 1:
		return DecisionRecord{}, fmt.Errorf("the record is of version %d, but the key v of a decision trace is 1 or more", version.V)
	case version.V > Version:
		return DecisionRecord{}, fmt.Errorf("the record is of version %d, and only versions 1 to %d can be read: use a later release", version.V, Version)
	case version.V < Version, hasPurpose(text):
		if text, err = r.last.convert(text); err != nil {
			return DecisionRecord{}, err
		}
	}
	var read line
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(&read); err != nil {
		return DecisionRecord{}, err
	}
	r.revision = read.Revision
	return read.DecisionRecord, read.check()
}
