package render

import (
	"embed"
	"strings"
)

// shellParts are the fixed parts of the script.
//
//go:embed sh/*.sh
var shellParts embed.FS

// prefix replaces bootstrap_ in the names of the parts, to save space.
const prefix = "_b_"

// values are variables of the script, by their names without the prefix bootstrap_.
type values map[string]string

// part adds the variables, the arguments as "$@", and the file sh/<name>.sh. Comment lines and indentation are left out,
// because some infrastructure providers accept only 16 KiB. Therefore no part may contain a here-document.
func part(b *strings.Builder, name string, variables values, arguments ...string) {
	for _, key := range sortedKeys(variables) {
		b.WriteString(prefix + key + "=" + quote(variables[key]) + "\n")
	}
	if len(arguments) > 0 {
		b.WriteString("set --")
		for _, argument := range arguments {
			b.WriteString(" " + quote(argument))
		}
		b.WriteString("\n")
	}
	for line := range strings.Lines(readPart(name)) {
		line = strings.TrimSpace(line)
		if line != "" && line[0] != '#' {
			b.WriteString(strings.ReplaceAll(line, "bootstrap_", prefix) + "\n")
		}
	}
}

// EnvironmentScript returns a script that defines the function "bootstrap_environment SERVICE". The function prints
// commands that export the variables of a service, and needs RKE2's install prefix in the variable bootstrap_prefix.
func EnvironmentScript() string { return readPart("environment") }

func readPart(name string) string {
	text, err := shellParts.ReadFile("sh/" + name + ".sh")
	if err != nil {
		panic(err) // The names are constants.
	}
	return string(text)
}

// quote returns s as one word for a POSIX shell.
func quote(s string) string {
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}
