package window

import (
	"regexp"
	"strings"
	"sync"
	"time"
	_ "time/tzdata" // the image has no time zones
)

// The spec keeps the notation of its author, so that Git tools see no difference. This file reads each notation whose
// meaning is certain.

// weekdayOf reads the English name of a day, or at least its first three letters.
func weekdayOf(text string) (time.Weekday, bool) {
	for d := time.Sunday; d <= time.Saturday; d++ {
		if len(text) >= 3 && strings.HasPrefix(strings.ToLower(d.String()), strings.ToLower(text)) {
			return d, true
		}
	}
	return 0, false
}

// startOf reads a time of day, and returns the time since 00:00.
func startOf(text string) (time.Duration, bool) {
	text = strings.ToLower(strings.Join(strings.Fields(text), " "))
	for _, layout := range []string{"15:04", "15:04:05", "3pm", "3 pm", "3:04pm", "3:04 pm", "3:04:05pm", "3:04:05 pm"} {
		if t, err := time.Parse(layout, text); err == nil {
			return t.Sub(time.Date(0, 1, 1, 0, 0, 0, 0, time.UTC)), true
		}
	}
	return 0, false
}

var (
	// zoneName excludes other spellings of a path.
	zoneName = regexp.MustCompile(`^([A-Z][A-Za-z0-9_+-]*(/[A-Z][A-Za-z0-9_+-]*)*)?$`)
	zoneWord = regexp.MustCompile(`[A-Za-z]+`)
	// zoneWords are the words of the IANA database with another case than that of Berlin.
	zoneWords = strings.Fields(`of es au BajaNorte BajaSur ComodRivadavia DeNoronha DumontDUrville EasterIsland IN McMurdo
		ACT CDT CET CHAT CST EDT EET EST GB GMT HST LHI MDT MET MST NSW NZ PDT PRC PST ROC ROK SU UCT US UTC WET`)
	// zones caches the valid time zones, because time.LoadLocation reads a file each time.
	zones sync.Map
)

// zoneOf reads the name of a time zone in any case. Go can't list the names, so zoneOf restores their case by rule.
func zoneOf(name string) (*time.Location, bool) {
	name = strings.Join(strings.Fields(name), "_")
	if zone, ok := loadZone(zoneWord.ReplaceAllStringFunc(name, spellZoneWord)); ok {
		return zone, true
	}
	return loadZone(name)
}

func spellZoneWord(word string) string {
	for _, known := range zoneWords {
		if strings.EqualFold(known, word) {
			return known
		}
	}
	return strings.ToUpper(word[:1]) + strings.ToLower(word[1:])
}

// loadZone refuses the names whose meaning depends on the computer.
func loadZone(name string) (*time.Location, bool) {
	cached, _ := zones.Load(name)
	if zone, ok := cached.(*time.Location); ok {
		return zone, true
	}
	dependsOnComputer := name == "Local" || strings.EqualFold(name, "localtime") || strings.EqualFold(name, "posixrules")
	if dependsOnComputer || !zoneName.MatchString(name) {
		return nil, false
	}
	zone, err := time.LoadLocation(name)
	if err != nil {
		return nil, false
	}
	zones.Store(name, zone)
	return zone, true
}
