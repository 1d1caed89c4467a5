// Package goinstall tests `go install` and the import of the API types, with this repository as git server.
// The tests read the last commit and need its history, so they have the build tag "history". `make verify` runs them.
package goinstall
