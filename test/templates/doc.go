// Package templates checks the files in the directory templates against their infrastructure providers: the providers'
// own CRDs on a real API server, with strict field validation, and the facts that docs/templates.md lists. The
// providers' admission webhooks do not run. Package release applies the same files to Drover's webhooks.
//
// The CRDs come from the Go modules in tools/providers and tools/metal3, so "make unit" checks these templates too.
// No module has those of k0smotron: without them, the template for SSH is listed as not tested.
//
// To check that template, or another release of a provider, put its infrastructure-components.yaml, or single CRDs,
// into a directory. These files replace the CRDs from the modules. Then run:
//
//	make template-test PROVIDER_CRDS=~/provider-crds
package templates
