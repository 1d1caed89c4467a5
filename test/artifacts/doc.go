// Package artifacts tests the make targets that build, push and install Drover, with a real registry and a real API
// server. Package release tests the content of the manifests.
package artifacts
