package harness

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"text/tabwriter"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// Result is the outcome of one scenario, as one row of the table that many scenarios end with.
type Result struct {
	Scenario string `json:"scenario"`
	// Story repeats Scenario, for readers of the first release's results.
	Story string `json:"story"`
	OK    bool   `json:"ok"`
	// Took is the time from the scenario's beginning to the end of its lab.
	Took time.Duration `json:"took"`
	// WriteGap and ReadGap are the longest silences of the clients through the load balancer; 0 without clients.
	WriteGap time.Duration `json:"writeGap,omitempty"`
	ReadGap  time.Duration `json:"readGap,omitempty"`
	// Calls are the member calls that were seen, and Departed the servers that left.
	Calls    int `json:"calls"`
	Departed int `json:"departed"`
	// Memory is the peak of all processes' memory, in bytes.
	Memory int64 `json:"memory"`
	// PowerLossesLosingWrites have provably lost what was not synced, and PowerLossesKeepingWrites had no such disk.
	PowerLossesLosingWrites  int `json:"powerLossesLosingWrites,omitempty"`
	PowerLossesKeepingWrites int `json:"powerLossesKeepingWrites,omitempty"`
	// Failures are the reasons why OK is false, a line each.
	Failures []string `json:"failures,omitempty"`
}

// clients takes over what the clients saw; of several, the worst counts.
func (r *Result) clients(write, read time.Duration) {
	r.WriteGap, r.ReadGap = max(r.WriteGap, write), max(r.ReadGap, read)
}

// failures returns the failed checks and the error that ended the run, a line each.
func (r *Run) failures(ended error) []string {
	var out []string
	for _, f := range timeline.Violations(r.Findings) {
		out = append(out, fmt.Sprintf("%s: %s: %s", f.Subject, f.Rule, OneLine(f.Measured)))
	}
	if ended != nil {
		out = append(out, OneLine(ended.Error()))
	}
	return out
}

// writeResult completes the run's outcome and appends it to a file; "" names none. ended is the error that ended the run, or nil.
func (r *Run) writeResult(s Scenario, ok bool, ended error, file string) (err error) {
	result := &r.result
	result.Scenario, result.Story, result.OK, result.Took = s.Name, s.Name, ok, time.Since(r.Started)
	result.Failures = r.failures(ended)
	for _, d := range timeline.Departures(r.Log.Events()) {
		result.Calls += len(d.Calls)
		result.Departed++
	}
	if r.Memory != nil {
		result.Memory = r.Memory.Peak()
	}
	if file == "" {
		return nil
	}
	f, err := os.OpenFile(file, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return fmt.Errorf("write result: %w", err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	if err := json.NewEncoder(f).Encode(result); err != nil {
		return fmt.Errorf("write result: %w", err)
	}
	return nil
}

// ReadResults reads what scenarios have appended to a file. A file that is not there holds none.
func ReadResults(file string) (results []Result, err error) {
	f, err := os.Open(file)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read results: %w", err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	for d := json.NewDecoder(f); ; {
		var result Result
		switch err := d.Decode(&result); {
		case errors.Is(err, io.EOF):
			return results, nil
		case err != nil:
			return nil, fmt.Errorf("read results of %s: %w", file, err)
		}
		result.Scenario = cmp.Or(result.Scenario, result.Story)
		results = append(results, result)
	}
}

// Table prints the results below each other, and then why scenarios failed.
func Table(w io.Writer, results []Result) error {
	tw := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(tw, "scenario\tresult\tduration\tlongest write gap\tlongest read gap\tmember calls\tmemory")
	for _, r := range results {
		verdict := "FAIL"
		if r.OK {
			verdict = "PASS"
		}
		_, _ = fmt.Fprintf(tw, "%s\t%s\t%s\t%s\t%s\t%s\t%.2f GiB\n", r.Scenario, verdict, r.Took.Round(time.Second),
			gapText(r.WriteGap), gapText(r.ReadGap), callsText(r), float64(r.Memory)/(1<<30))
	}
	if err := tw.Flush(); err != nil {
		return fmt.Errorf("write table: %w", err)
	}
	for _, r := range results {
		if losses := r.powerLosses(); losses != "" {
			_, _ = fmt.Fprintf(w, "%s: %s\n", r.Scenario, losses)
		}
		for _, f := range r.Failures {
			_, _ = fmt.Fprintf(w, "FAIL  %s: %s\n", r.Scenario, f)
		}
	}
	return nil
}

func gapText(gap time.Duration) string {
	if gap == 0 {
		return "-"
	}
	return gap.Round(10 * time.Millisecond).String()
}

func callsText(r Result) string {
	if r.Departed == 0 {
		return "-"
	}
	return fmt.Sprintf("%d for %d servers", r.Calls, r.Departed)
}
