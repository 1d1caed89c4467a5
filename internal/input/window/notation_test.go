package window

import (
	"archive/zip"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/validation/field"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/duration"
)

func TestNotations(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"1d": day, "1.5d": 36 * time.Hour, "1d12h": 36 * time.Hour, "1w": week, "4H": 4 * time.Hour, " 4 hours ": 4 * time.Hour,
		"1h 30min": 90 * time.Minute, "1H30M": 90 * time.Minute, "PT30M": 30 * time.Minute, "P1DT2H": 26 * time.Hour,
	} {
		if got, ok := duration.Parse(text); !ok || got != want {
			t.Errorf("length %q: %s, want %s", text, got, want)
		}
	}
	for text, want := range map[string]time.Duration{
		"22:00:00": 22 * time.Hour, "2:30": 150 * time.Minute, " 22:00": 22 * time.Hour, "00:00:30": 30 * time.Second,
		"10pm": 22 * time.Hour, "12:30 AM": 30 * time.Minute,
	} {
		if got, ok := startOf(text); !ok || got != want {
			t.Errorf("start %q: %s, want %s", text, got, want)
		}
	}
}

func TestDays(t *testing.T) {
	parse := func(d controlplanev1.Weekday) (Calendar, field.ErrorList) {
		return Parse(field.NewPath("w"), []controlplanev1.MaintenanceWindow{{Days: []controlplanev1.Weekday{d}, Start: "22:00", Length: "1m"}})
	}
	for _, d := range []controlplanev1.Weekday{"Thursday", "thursday", "Thu", "THURS"} {
		c, errs := parse(d)
		if got := Describe(c.NextOpening(time.Date(2026, 3, 27, 0, 0, 0, 0, time.UTC))); len(errs) > 0 || got != "Thursday 2026-04-02 22:00 UTC" {
			t.Errorf("%s: %s, %v", d, got, errs)
		}
	}
	for _, d := range []controlplanev1.Weekday{"", "T", "Mon-Fri", "Montag", "1"} {
		if _, errs := parse(d); len(errs) != 1 || errs[0].Field != "w[0].days[0]" {
			t.Errorf("%q: %v", d, errs)
		}
	}
}

// Go embeds the database of this archive.
func TestEveryZoneInAnyCase(t *testing.T) {
	root, err := exec.CommandContext(t.Context(), "go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	archive, err := zip.OpenReader(filepath.Join(strings.TrimSpace(string(root)), "lib", "time", "zoneinfo.zip"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = archive.Close() })
	for _, f := range archive.File {
		for _, name := range []string{f.Name, strings.ToLower(f.Name), strings.ToUpper(f.Name)} {
			if zone, ok := zoneOf(name); !ok || zone.String() != f.Name {
				t.Errorf("%s: got %v", name, zone)
			}
		}
	}
}
