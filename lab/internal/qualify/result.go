package qualify

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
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

// Result has all attempts with one product.
type Result struct {
	Product Product `json:"product"`
	// Commit has the source of the product. It is empty if the checkout had changes.
	Commit  string    `json:"commit,omitempty"`
	Records []*Record `json:"checks"`
}

// Record has the attempts of one check.
type Record struct {
	Name    string `json:"name"`
	Command string `json:"command"`
	// Seconds is the duration of the last pass, also with an earlier product. It serves only to estimate the time left.
	Seconds int `json:"seconds,omitempty"`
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
	// Cause explains a failure. A developer writes it into the file.
	Cause string `json:"cause,omitempty"`
}

func (a Attempt) equals(b Attempt) bool {
	return a.Passed == b.Passed && a.Date == b.Date && a.Time == b.Time && slices.Equal(a.With, b.With)
}

// Outcome returns what the attempts show.
func (r *Record) Outcome() Outcome {
	switch {
	case len(r.Attempts) == 0:
		return NotRun
	case !r.last().Passed:
		return Failed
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

// isDone reports whether the last attempt has passed, with all the user's files that the check has now.
func (r *Record) isDone(c Check) bool {
	isNew := func(origin string) bool { return !slices.Contains(r.last().With, origin) }
	return r.last().Passed && !slices.ContainsFunc(c.With, isNew)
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

// For returns what remains of a result for a product and a list of checks. Attempts remain only if neither the product
// nor the command has changed.
func (r *Result) For(product Product, commit string, checks []Check) *Result {
	next := &Result{Product: product, Commit: commit}
	if r.Product == product && r.Commit != "" {
		next.Commit = r.Commit
	}
	for _, c := range checks {
		record := Record{Name: c.Name, Command: c.Command}
		if previous := r.Record(c.Name); previous != nil {
			record.Seconds = previous.Seconds
			if r.Product == product && previous.Command == c.Command {
				record = *previous
			}
		}
		if len(record.Attempts) == 0 {
			record.Lacks = c.Lacks
		}
		next.Records = append(next.Records, &record)
	}
	return next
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
		edited := stored.Record(record.Name)
		if stored.Product == r.Product && edited != nil && edited.Command == record.Command {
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
