//go:build unix

package ui

import (
	"os/exec"
	"syscall"
)

// detach keeps a command away from the terminal, where Ctrl-C would also end the browser.
func detach(command *exec.Cmd) { command.SysProcAttr = &syscall.SysProcAttr{Setsid: true} }
