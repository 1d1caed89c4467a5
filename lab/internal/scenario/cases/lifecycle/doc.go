// Package lifecycle has the scenarios about idle and deleted clusters, and about clusters with Ignition or an external
// datastore.
package lifecycle
