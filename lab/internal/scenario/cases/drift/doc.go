// Package drift contains scenarios in which a host or etcd changes under a running cluster. Each scenario follows the way
// out that `kubectl drover explain` prints.
package drift
