// Command registry is the registry of the Distribution project for tests: on loopback, with files and one account.
// It prints its address, and ends when its standard input is closed.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http/httptest"
	"os"
	"path/filepath"

	"github.com/distribution/distribution/v3/configuration"
	_ "github.com/distribution/distribution/v3/registry/auth/htpasswd"
	"github.com/distribution/distribution/v3/registry/handlers"
	_ "github.com/distribution/distribution/v3/registry/storage/driver/filesystem"
	"golang.org/x/crypto/bcrypt"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) != 3 {
		return errors.New("usage: registry FOLDER USER PASSWORD")
	}
	hash, err := bcrypt.GenerateFromPassword([]byte(args[2]), bcrypt.MinCost)
	if err != nil {
		return err
	}
	accounts := filepath.Join(args[0], "htpasswd")
	if err := os.WriteFile(accounts, fmt.Appendf(nil, "%s:%s\n", args[1], hash), 0o600); err != nil {
		return err
	}
	config := &configuration.Configuration{
		Storage: configuration.Storage{"filesystem": {"rootdirectory": args[0]}},
		Auth:    configuration.Auth{"htpasswd": {"realm": "test", "path": accounts}},
	}
	config.HTTP.RelativeURLs = true // for a proxy in front
	server := httptest.NewServer(handlers.NewApp(context.Background(), config))
	fmt.Println(server.Listener.Addr())
	_, err = io.Copy(io.Discard, os.Stdin)
	return err
}
