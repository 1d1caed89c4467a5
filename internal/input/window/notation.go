package window

import (
	"regexp"
	"strconv"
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
	// lengthPart matches a number with its unit at the start of a text.
	lengthPart = regexp.MustCompile(`^(\d+(?:\.\d+)?)\s*([a-z]+)\s*`)
	// isoLength matches a duration of ISO 8601 without years and months.
	isoLength = regexp.MustCompile(`^P((?:[\d.]+[WD])*)(?:T((?:[\d.]+[HMS])+))?$`)
	// months matches what may be months or minutes.
	months = regexp.MustCompile(`^[\d.]+\s*M$`)
	units  = map[string]time.Duration{
		"w": week, "week": week, "weeks": week, "d": day, "day": day, "days": day,
		"h": time.Hour, "hr": time.Hour, "hrs": time.Hour, "hour": time.Hour, "hours": time.Hour,
		"m": time.Minute, "min": time.Minute, "mins": time.Minute, "minute": time.Minute, "minutes": time.Minute,
		"s": time.Second, "sec": time.Second, "second": time.Second, "seconds": time.Second,
	}
)

// lengthOf reads a duration of up to a week, such as 1h30m, 1d, "4 hours" or PT4H. The parser of kube-openapi is no
// alternative: it skips what it does not know, and reads 1.5d as 5d.
func lengthOf(text string) (time.Duration, bool) {
	text = strings.TrimSpace(text)
	if length, err := time.ParseDuration(text); err == nil {
		return length, length <= week
	}
	if months.MatchString(text) {
		return 0, false
	}
	var length time.Duration
	for rest := strings.ToLower(isoLength.ReplaceAllString(text, "$1$2")); rest != ""; {
		part := lengthPart.FindStringSubmatch(rest)
		if part == nil || units[part[2]] == 0 {
			return 0, false
		}
		count, err := strconv.ParseFloat(part[1], 64)
		more := count * float64(units[part[2]])
		if err != nil || more > float64(week-length) {
			return 0, false
		}
		length += time.Duration(more)
		rest = rest[len(part[0]):]
	}
	return length, true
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
