package harness

import (
	"bytes"
	"os"
	"path/filepath"
)

// raceReport begins each report of Go's race detector. The process goes on afterwards, so only its log shows the race.
const raceReport = "WARNING: DATA RACE"

// checkRaces fails the scenario for each log of the management cluster with a report of the race detector.
func (r *Run) checkRaces() {
	for _, file := range Must(filepath.Glob(filepath.Join(r.Dir, "logs", "*.log"))) {
		log, err := os.ReadFile(file)
		if err != nil {
			r.Check(filepath.Base(file), "the log can be read", false, "%v", err)
		}
		if reports := bytes.Count(log, []byte(raceReport)); reports > 0 {
			r.Check(filepath.Base(file), "no data race", false, "the log has %q %d times", raceReport, reports)
		}
	}
}
