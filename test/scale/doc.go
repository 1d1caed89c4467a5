// Package scale runs the manager with many healthy control planes and counts the
// resources that they need: requests, tunnels, goroutines and memory. Further tests
// run the manager on a slow network.
//
// The management cluster is a real API server. All control planes share one workload
// cluster, which consists of a real API server and real etcd members. Only the
// kubelets are simulated.
package scale
