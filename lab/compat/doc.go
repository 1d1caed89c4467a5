// Package compat applies a directory of manifests for Cluster API Provider RKE2 to the management cluster of a lab.
// For each file, the package reports whether the objects are accepted, whether the first server starts, and whether a
// running machine would be replaced.
//
// The API server, Cluster API with webhooks and ClusterClass controller, kubectl and Drover are real. Infrastructure
// providers are replaced: placeholder definitions accept every object, and clusters get an endpoint. Each control plane
// creates its first Machine with bootstrap data and then waits, and no later check may cause a change.
package compat
