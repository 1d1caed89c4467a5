package qualify

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"sigs.k8s.io/yaml"
)

// Outcome is what is known about a check.
type Outcome string

// The outcomes. A check is flaky if its last attempt passed, and an earlier one failed.
const (
	Passed Outcome = "passed"
	Flaky  Outcome = "flaky"
	Failed Outcome = "failed"
	NotRun Outcome = "not run"
)

// Result has the attempts of all checks.
type Result struct {
	// Product is what the last run has built.
	Product Product `json:"product"`
	// Commit has the source of the product. It is empty if the checkout had changes.
	Commit string `json:"commit,omitempty"`
	// Inputs has the digest of each input, by its name. Without any, the whole result belongs to Product.
	Inputs  map[string]string `json:"inputs,omitempty"`
	Records []*Record         `json:"checks"`
}

// Record has the attempts of one check, since the last change of a part of the product that the check runs.
type Record struct {
	Name    string `json:"name"`
	Command string `json:"command"`
	// Inputs are the names of the check's inputs. Digest is that of all of them, and ProductDigest that of Drover's parts.
	Inputs        []string `json:"inputs,omitempty"`
	Digest        string   `json:"digest,omitempty"`
	ProductDigest string   `json:"productDigest,omitempty"`
	// Seconds, CPUSeconds and MemoryMiB describe the last pass, also with other inputs. They serve only to plan a run.
	Seconds    int `json:"seconds,omitempty"`
	CPUSeconds int `json:"cpuSeconds,omitempty"`
	MemoryMiB  int `json:"memoryMiB,omitempty"`
	// Lacks is what the computer lacked to begin the check.
	Lacks []string `json:"lacks,omitempty"`
	// Skipped are the tests that the last run has left out. Such a run is no attempt, unless it fails.
	Skipped  []string  `json:"skipped,omitempty"`
	Attempts []Attempt `json:"attempts,omitempty"`
}

// Attempt is one run of a check that has failed, or passed whole.
type Attempt struct {
	Passed bool `json:"passed"`
	// Date is the day in UTC, such as 2027-01-31.
	Date string `json:"date"`
	// Time tells the attempts of one day apart. It does not order them, because each workstation has its own clock.
	Time string   `json:"time,omitempty"`
	With []string `json:"with,omitempty"`
	// Digest is that of the record during the attempt. A pass counts only while the record has the same.
	Digest string `json:"digest,omitempty"`
	// Commit is that of the result during the attempt.
	Commit string `json:"commit,omitempty"`
	// Cause explains a failure. A developer writes it into the file.
	Cause string `json:"cause,omitempty"`
}

func (a Attempt) equals(b Attempt) bool {
	return a.Passed == b.Passed && a.Date == b.Date && a.Time == b.Time && a.Digest == b.Digest && slices.Equal(a.With, b.With)
}

// Outcome returns what the attempts show.
func (r *Record) Outcome() Outcome {
	switch {
	case len(r.Attempts) == 0:
		return NotRun
	case !r.last().Passed:
		return Failed
	case r.last().Digest != r.Digest:
		return NotRun
	case slices.ContainsFunc(r.Attempts, func(a Attempt) bool { return !a.Passed }):
		return Flaky
	}
	return Passed
}

func (r *Record) last() Attempt {
	if len(r.Attempts) == 0 {
		return Attempt{}
	}
	return r.Attempts[len(r.Attempts)-1]
}

// IsDone reports whether the last attempt has passed, with the inputs and the user's files that the check has now.
func (r *Record) IsDone(c Check) bool {
	last := r.last()
	isNew := func(origin string) bool { return !slices.Contains(last.With, origin) }
	return last.Passed && last.Digest == r.Digest && !slices.ContainsFunc(c.With, isNew)
}

// continues reports whether the attempts of another record are also those of this one.
func (r *Record) continues(other *Record) bool {
	return other != nil && other.Command == r.Command && other.ProductDigest == r.ProductDigest
}

// merge takes the stored attempts with their causes, and puts those that are not stored yet after them.
func (r *Record) merge(stored *Record) {
	unsaved := slices.Clone(r.Attempts)
	for _, a := range stored.Attempts {
		if i := slices.IndexFunc(unsaved, a.equals); i >= 0 {
			unsaved = slices.Delete(unsaved, i, i+1)
		}
	}
	r.Attempts = slices.Concat(stored.Attempts, unsaved)
}

// For returns what remains of a result for a checkout and a list of checks. A check keeps its attempts unless its
// command, or a part of the product that it runs, has changed. After a change of a test, its failures so stay known.
func (r *Result) For(digests Digests, commit string, checks []Check) *Result {
	next := &Result{Product: r.Product, Commit: commit, Inputs: map[string]string{}}
	for name, digest := range digests {
		next.Inputs[name] = digest.All
	}
	if maps.Equal(r.Inputs, next.Inputs) && r.Commit != "" {
		next.Commit = r.Commit
	}
	for _, c := range checks {
		next.Records = append(next.Records, nextRecord(r.Record(c.Name), c, digests.Of(c)))
	}
	return next
}

// nextRecord returns the record of a check. The previous one may be nil.
func nextRecord(previous *Record, c Check, digest Digest) *Record {
	record := &Record{Name: c.Name, Command: c.commandLine(), Digest: digest.All, ProductDigest: digest.Product}
	for _, input := range c.Inputs {
		record.Inputs = append(record.Inputs, input.Name)
	}
	if previous != nil {
		record.Seconds, record.CPUSeconds, record.MemoryMiB = previous.Seconds, previous.CPUSeconds, previous.MemoryMiB
	}
	if record.continues(previous) {
		record.Attempts = previous.Attempts
		if previous.Digest == record.Digest {
			record.Skipped = previous.Skipped
		}
	}
	if record.Outcome() == NotRun {
		record.Lacks = c.Lacks
	}
	return record
}

// Changes returns the sorted names of the inputs that are new or differ from those of an earlier result.
func (r *Result) Changes(earlier *Result) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(r.Inputs)), func(name string) bool { return r.Inputs[name] == earlier.Inputs[name] })
}

// Loses reports whether an earlier result has attempts that this one lacks.
func (r *Result) Loses(earlier *Result) bool {
	return slices.ContainsFunc(earlier.Records, func(previous *Record) bool {
		record := r.Record(previous.Name)
		return len(previous.Attempts) > 0 && (record == nil || !record.continues(previous))
	})
}

// Record returns the record of a check, or nil.
func (r *Result) Record(name string) *Record {
	for _, record := range r.Records {
		if record.Name == name {
			return record
		}
	}
	return nil
}

// estimate returns how long a check is likely to take.
func (r *Result) estimate(c Check) time.Duration {
	if seconds := r.Record(c.Name).Seconds; seconds > 0 {
		return time.Duration(seconds) * time.Second
	}
	return c.Estimate
}

// Read returns a stored result, which is empty if the file does not exist.
func Read(file string) (*Result, error) {
	var r Result
	data, err := os.ReadFile(file)
	if errors.Is(err, os.ErrNotExist) {
		return &r, nil
	}
	if err == nil {
		// The next write would lose a mistyped key.
		err = yaml.UnmarshalStrict(data, &r)
	}
	if err == nil {
		err = r.validate()
	}
	if err != nil {
		return nil, fmt.Errorf("failed to read %s: %w", file, err)
	}
	return &r, nil
}

func (r *Result) validate() error {
	for _, record := range r.Records {
		if record == nil {
			return errors.New("a check is null")
		}
		if r.Record(record.Name) != record {
			return fmt.Errorf("%s has two entries; put the attempts of both into one", record.Name)
		}
	}
	return nil
}

// Write stores the result. Attempts and causes that have reached the file meanwhile stay.
func (r *Result) Write(file string) error {
	stored, err := Read(file)
	if err != nil {
		return err
	}
	for _, record := range r.Records {
		if edited := stored.Record(record.Name); record.continues(edited) {
			record.merge(edited)
		}
	}
	var data bytes.Buffer
	encoder := json.NewEncoder(&data)
	encoder.SetIndent("", " ")
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(r); err != nil {
		return fmt.Errorf("failed to write %s: %w", file, err)
	}
	return replaceFile(file, data.Bytes())
}

// replaceFile leaves the previous or the new content, also after a power loss.
func replaceFile(file string, data []byte) error {
	if previous, err := os.ReadFile(file); err == nil && bytes.Equal(previous, data) {
		return nil
	}
	f, err := os.Create(file + ".new")
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return os.Rename(f.Name(), file)
}
