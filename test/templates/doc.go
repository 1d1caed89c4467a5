// Package templates checks the files in the folder templates against their infrastructure providers: the providers' own
// CRDs on a real API server, and the facts that docs/templates.md lists. Package release applies the same files to
// Drover's webhooks.
package templates
