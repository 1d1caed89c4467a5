package guest

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	systemd "github.com/coreos/go-systemd/v22/unit"

	"github.com/drover-project/drover/lab/internal/machine/paths"
)

// unitSettings are the supported settings of a unit file with its drop-ins.
type unitSettings struct {
	kind          string               // Type
	remain        bool                 // RemainAfterExit
	programs      map[string][]program // by the setting that names them
	conditions    []string             // of ConditionPathExists
	environment   []string
	restart       string        // Restart
	restartDelay  time.Duration // RestartSec
	noStartLimit  bool          // StartLimitIntervalSec=0
	spareChildren bool          // KillMode=process
	// environmentFiles may be missing if they begin with "-".
	environmentFiles []string
	// after and before are names of services without their suffix.
	after, before []string
	// ignored are the names of settings without effect.
	ignored []string
}

// defaultRestartDelay is systemd's DefaultRestartSec.
const defaultRestartDelay = 100 * time.Millisecond

// program is a program of a unit.
type program struct {
	argv []string
	// mayFail is true if a "-" precedes the program, so that a failure is ignored.
	mayFail bool
}

// withoutEffect are settings that make no difference on a machine of the lab.
var withoutEffect = []string{
	"Description", "Documentation", "Wants", "WantedBy", "StandardOutput", "StandardError", "TimeoutStartSec", "User",
}

// readUnit reads a unit file with its drop-ins.
func readUnit(name string) (unitSettings, error) { return readSettings(name, unitFiles(name), "") }

// mainProgram returns ExecStart of one of the machine's own services.
func mainProgram(name string) ([]string, error) {
	settings, err := readSettings(name, unitFiles(name), "ExecStart")
	if err != nil {
		return nil, err
	}
	if programs := settings.programs["ExecStart"]; len(programs) == 1 && len(programs[0].argv) > 0 {
		return programs[0].argv, nil
	}
	return nil, fmt.Errorf("unit %s.service needs exactly one ExecStart=", name)
}

// unmetCondition returns the condition that prevents the start of one of the machine's own services, empty for none.
func unmetCondition(name string) (string, error) {
	settings, err := readSettings(name, dropins(name), "ConditionPathExists")
	if err != nil {
		return "", err
	}
	return settings.unmet()
}

// readSettings reads files of a unit. If only is not empty, all other settings are left out.
func readSettings(name string, files []string, only string) (unitSettings, error) {
	settings := unitSettings{kind: "simple", restartDelay: defaultRestartDelay}
	for _, path := range files {
		data, err := os.ReadFile(path)
		if err != nil {
			return unitSettings{}, fmt.Errorf("unit %s.service: %w", name, err)
		}
		if err := settings.add(data, only); err != nil {
			return unitSettings{}, fmt.Errorf("unit %s.service: %s: %w", name, path, err)
		}
	}
	return settings, nil
}

// unitFiles returns the unit file and its drop-ins.
func unitFiles(name string) []string {
	return append([]string{findUnitFile(name).path}, dropins(name)...)
}

func dropins(name string) []string {
	// The pattern is valid, so there is no error.
	found, _ := filepath.Glob(filepath.Join(paths.LocalUnitDir, name+".service.d", "*.conf"))
	return found
}

func (s *unitSettings) add(data []byte, only string) error {
	options, err := systemd.DeserializeOptions(bytes.NewReader(data))
	if err != nil {
		return err
	}
	for _, option := range options {
		if only != "" && option.Name != only {
			continue
		}
		if err := s.set(option.Name, option.Value); err != nil {
			return fmt.Errorf("%s=: %w", option.Name, err)
		}
	}
	return nil
}

func (s *unitSettings) set(name, value string) error {
	switch name {
	case "Type":
		s.kind = value
	case "RemainAfterExit":
		s.remain = slices.Contains([]string{"yes", "true", "on", "1"}, strings.ToLower(value))
	case "EnvironmentFile":
		s.environmentFiles = extend(s.environmentFiles, value, value)
	case "Restart":
		s.restart = value
	case "RestartSec":
		var err error
		s.restartDelay, err = parseTimeSpan(value)
		return err
	case "StartLimitIntervalSec":
		s.noStartLimit = value == "0"
	case "KillMode":
		s.spareChildren = value == "process" || value == "none"
	case "ConditionPathExists":
		s.conditions = extend(s.conditions, value, value)
	case "After":
		s.after = extend(s.after, value, services(value)...)
	case "Before":
		s.before = extend(s.before, value, services(value)...)
	case "Environment":
		words, err := splitWords(value)
		s.environment = extend(s.environment, value, words...)
		return err
	case "ExecStartPre", "ExecStart", "ExecStartPost":
		return s.addProgram(name, value)
	default:
		if !slices.Contains(withoutEffect, name) {
			s.ignored = append(s.ignored, name)
		}
	}
	return nil
}

// parseTimeSpan reads the usual forms of systemd.time(7): 5, 5s, 5sec, 1min 30s.
func parseTimeSpan(text string) (time.Duration, error) {
	if _, err := strconv.ParseFloat(text, 64); err == nil {
		text += "s"
	}
	return time.ParseDuration(strings.NewReplacer("min", "m", "sec", "s", " ", "").Replace(text))
}

// restarts reports whether the programs run again after they have ended with err.
func (s *unitSettings) restarts(err error) bool {
	return s.restart == "always" || (s.restart == "on-failure" && err != nil)
}

func (s *unitSettings) addProgram(phase, value string) error {
	line, mayFail := strings.CutPrefix(value, "-")
	words, err := splitWords(line)
	if err != nil {
		return err
	}
	if len(words) > 0 && strings.ContainsAny(words[0][:1], "@+!:|") {
		return fmt.Errorf("a lab machine does not know the meaning of %q in %q", words[0][0], value)
	}
	if s.programs == nil {
		s.programs = map[string][]program{}
	}
	s.programs[phase] = extend(s.programs[phase], value, program{words, mayFail})
	return nil
}

// extend appends to a list. An empty value clears the list, as in systemd.
func extend[T any](list []T, value string, more ...T) []T {
	if value == "" {
		return nil
	}
	return append(list, more...)
}

func services(value string) []string {
	var names []string
	for _, unit := range strings.Fields(value) {
		if name, ok := strings.CutSuffix(unit, ".service"); ok {
			names = append(names, name)
		}
	}
	return names
}

// escapes are the escape sequences of systemd.syntax(7) for single characters.
var escapes = map[rune]rune{
	'a': '\a', 'b': '\b', 'f': '\f', 'n': '\n', 'r': '\r', 't': '\t', 'v': '\v', 's': ' ', '\\': '\\', '"': '"', '\'': '\'',
}

// expansions matches the expressions that systemd replaces: variables as a separate word or in braces, and specifiers.
// Other uses of "$" are left to a shell.
var expansions = regexp.MustCompile(`\$\{|(^|\s)["']?\$[A-Za-z_]|%.`)

// splitWords splits a text at spaces outside of quotes. Expressions that systemd would replace are refused, because the
// command would have another meaning.
func splitWords(text string) ([]string, error) {
	if found := expansions.FindString(strings.NewReplacer("$$", "", "%%", "").Replace(text)); found != "" {
		return nil, fmt.Errorf("a lab machine does not know the meaning of %q in %q", strings.TrimSpace(found), text)
	}
	text = strings.NewReplacer("$$", "$", "%%", "%").Replace(text)
	var words []string
	var word strings.Builder
	var quote rune
	inWord, escaped := false, false
	for _, r := range text {
		switch {
		case escaped:
			meant, known := escapes[r]
			if !known {
				return nil, fmt.Errorf("a lab machine does not know the meaning of %q in %q", `\`+string(r), text)
			}
			word.WriteRune(meant)
			inWord, escaped = true, false
		case r == '\\':
			escaped = true
		case r == quote:
			quote = 0
		case quote == 0 && (r == '"' || r == '\''):
			quote, inWord = r, true
		case quote == 0 && r == ' ':
			if inWord {
				words = append(words, word.String())
			}
			word.Reset()
			inWord = false
		default:
			word.WriteRune(r)
			inWord = true
		}
	}
	if quote != 0 {
		return nil, errors.New("a quote is not closed")
	}
	if inWord {
		words = append(words, word.String())
	}
	return words, nil
}

// unmet returns the condition that prevents the start of the unit, empty for none.
func (s *unitSettings) unmet() (string, error) {
	for _, condition := range s.conditions {
		path, negated := strings.CutPrefix(condition, "!")
		_, err := os.Stat(path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", fmt.Errorf("ConditionPathExists=%s: %w", condition, err)
		}
		if (err == nil) == negated {
			return "ConditionPathExists=" + condition, nil
		}
	}
	return "", nil
}
