package explain

import (
	"fmt"
	"strings"
)

// WriteLine writes one printable line.
func WriteLine(b *strings.Builder, format string, args ...any) {
	b.WriteString(Printable(fmt.Sprintf(format, args...)) + "\n")
}
