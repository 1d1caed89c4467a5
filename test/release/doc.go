// Package release tests the parts of a release: the manifests, installed in a real API server with running managers,
// the cluster templates, the container image, and the commands of the pages about installing and migrating.
package release
