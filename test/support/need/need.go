// Package need is the only way for a test to depend on something that a computer may lack.
//
// If a program or a capability is missing, the test fails and names the remedy. `make unit` has to pass with only Go,
// gcc and git, and therefore sets DROVER_TEST_SKIPPED to the name of a file. The test is then skipped and adds a line to
// the file, which make prints at the end. With DROVER_TEST_NEEDS_PROGRAMS, which CI sets, a missing program always fails
// the test.
package need

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const (
	listVariable   = "DROVER_TEST_SKIPPED"
	strictVariable = "DROVER_TEST_NEEDS_PROGRAMS"
)

// Program returns the path of a program from a Debian package, and ends the test if the program is missing.
func Program(t testing.TB, name, debianPackage string) string {
	t.Helper()
	path, found := Find(t, name, debianPackage)
	if !found {
		t.SkipNow() // a test that has failed stays failed
	}
	return path
}

// Find is like Program, but the test continues without the program.
func Find(t testing.TB, name, debianPackage string) (path string, found bool) {
	t.Helper()
	path, err := exec.LookPath(name)
	if err != nil {
		missingProgram(t, name, debianPackage)
	}
	return path, err == nil
}

// PythonModule returns the path of Debian's Python, and ends the test if that Python lacks a module. Another Python in
// the PATH does not find the modules of Debian's packages.
func PythonModule(t testing.TB, module, debianPackage string) string {
	t.Helper()
	const python = "/usr/bin/python3"
	if err := exec.CommandContext(t.Context(), python, "-c", "import "+module).Run(); err != nil {
		missingProgram(t, "the Python module "+module, debianPackage)
		t.SkipNow()
	}
	return python
}

// Capability ends the test if the computer lacks something that no package provides. The text names what the test
// needs, such as "root".
func Capability(t testing.TB, present bool, text string) {
	t.Helper()
	if !present {
		missing(t, text, false)
		t.SkipNow()
	}
}

func missingProgram(t testing.TB, name, debianPackage string) {
	t.Helper()
	missing(t, fmt.Sprintf("%s (apt-get install %s)", name, debianPackage), os.Getenv(strictVariable) != "")
}

// missing fails the test, or adds the test to the list. Each run of make has a list with a new name, so that the cache
// of `go test` does not hide an incomplete test.
func missing(t testing.TB, what string, required bool) {
	t.Helper()
	list := os.Getenv(listVariable)
	if required || list == "" {
		t.Errorf("this test needs %s", what)
		return
	}
	line := fmt.Sprintf("%s: %s needs %s\n", strings.TrimSuffix(filepath.Base(os.Args[0]), ".test"), topName(t), what)
	t.Log(line)
	if err := appendLine(list, line); err != nil {
		t.Errorf("failed to list the skipped test: %v", err)
	}
}

func topName(t testing.TB) string {
	name, _, _ := strings.Cut(t.Name(), "/")
	return name
}

func appendLine(path, line string) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	_, err = file.WriteString(line)
	return errors.Join(err, file.Close())
}
