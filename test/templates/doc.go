// Package templates checks the files in the directory templates against their infrastructure providers: the providers'
// own CRDs on a real API server, with strict field validation, and the facts that docs/templates.md lists. The
// providers' admission webhooks do not run. Package release applies the same files to Drover's webhooks.
//
// "make unit" checks the templates for AWS, Docker, Metal³, vSphere and the lab. The providers' CRDs come from the Go
// modules in tools/providers.
//
// To check all templates, put the released infrastructure-components.yaml of OpenStack into a directory. Files with
// single CRDs work too, and replace the CRDs from the modules. Then run:
//
//	make template-test PROVIDER_CRDS=~/provider-crds
package templates
