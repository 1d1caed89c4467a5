// Package artifacts tests the make targets that build, push and install Drover, with a real registry and a real API
// server. `make release-test` runs them. Package release tests the content of the manifests.
package artifacts
