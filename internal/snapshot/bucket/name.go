package bucket

import (
	"fmt"
	"strings"
)

// isFileName reports whether name is one element of a path. Some S3 services also treat
// a backslash as a separator.
func isFileName(name string) bool {
	return name != "" && name != "." && name != ".." && !strings.ContainsAny(name, "/\\\x00")
}

// inFolder reports whether name is a file in the folder or in one of its subfolders.
func inFolder(name string) bool {
	for element := range strings.SplitSeq(name, "/") {
		if !isFileName(element) {
			return false
		}
	}
	return true
}

func invalidName(what, name string) error {
	return fmt.Errorf("failed to %s %q: %w", what, name, ErrInvalidName)
}
