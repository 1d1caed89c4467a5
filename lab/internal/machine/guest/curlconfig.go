package guest

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"strconv"
	"strings"
)

// configLine matches an option in a file of curl's --config: a name, and a value after "=", ":" or a space.
var configLine = regexp.MustCompile(`^(-*)([^\s=:#]+)[\s=:]*(.*)$`)

// expandConfig replaces --config FILE and -K FILE by the options in the file. The file "-" is stdin.
func expandConfig(args []string, stdin io.Reader) ([]string, error) {
	var out []string
	for i := 0; i < len(args); i++ {
		isConfigFlag := args[i] == "--config" || args[i] == "-K"
		if !isConfigFlag || i+1 == len(args) {
			out = append(out, args[i])
			continue
		}
		i++
		read := os.ReadFile
		if args[i] == "-" {
			read = func(string) ([]byte, error) { return io.ReadAll(stdin) }
		}
		data, err := read(args[i])
		if err != nil {
			return nil, fmt.Errorf("cannot read config from '%s': %w", args[i], err)
		}
		out = append(out, configOptions(string(data))...)
	}
	return out, nil
}

func configOptions(config string) []string {
	var args []string
	for line := range strings.Lines(config) {
		parts := configLine.FindStringSubmatch(strings.TrimSpace(line))
		if parts == nil {
			continue
		}
		dashes, name, value := parts[1], parts[2], parts[3]
		if dashes == "" {
			dashes = "--"
		}
		args = append(args, dashes+name)
		if unquoted, err := strconv.Unquote(value); err == nil {
			args = append(args, unquoted)
		} else if value != "" {
			args = append(args, value)
		}
	}
	return args
}
