package ui

import (
	"context"
	"fmt"
	"html"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
)

// Open shows an address in the user's browser, and returns when the context ends. Open fails as soon as the program
// that starts the browser fails.
//
// All users of a computer can read command lines. The browser therefore gets a private file that leads to the address.
func Open(ctx context.Context, address string) error {
	folder, err := os.MkdirTemp("", "drover-ui-")
	if err != nil {
		return fmt.Errorf("failed to open a browser: %w", err)
	}
	defer func() { _ = os.RemoveAll(folder) }() // the token ends with the program
	file := filepath.Join(folder, "open.html")
	content := `<!doctype html><title>Drover</title><meta http-equiv="refresh" content="0;url=` + html.EscapeString(address) + `">`
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		return fmt.Errorf("failed to open a browser: %w", err)
	}
	// The command can be the browser itself, which must outlive this program.
	command := opener(context.WithoutCancel(ctx), file)
	ended := make(chan error, 1)
	go func() { ended <- command.Run() }()
	select {
	case err := <-ended:
		if err != nil {
			return fmt.Errorf("failed to open a browser: %w", err)
		}
		<-ctx.Done()
	case <-ctx.Done():
	}
	return nil
}

func opener(ctx context.Context, file string) *exec.Cmd {
	switch runtime.GOOS {
	case "darwin":
		return exec.CommandContext(ctx, "open", file)
	case "windows":
		return exec.CommandContext(ctx, "rundll32", "url.dll,FileProtocolHandler", file)
	default:
		command := exec.CommandContext(ctx, "xdg-open", file)
		detach(command)
		return command
	}
}
