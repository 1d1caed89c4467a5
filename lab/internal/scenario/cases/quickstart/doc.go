// Package quickstart has the scenario that follows docs/quickstart.md, as a reader does.
package quickstart
