// Package etcd accesses the etcd members of a workload cluster: it reads the
// member list and the status of members, moves the leadership and removes
// members.
//
// A connection uses a Dialer, usually a port-forward to the member's static pod.
// The member's certificate is verified with the cluster's etcd CA. The
// client certificate has its own key and is valid for some hours. Connections
// are reused for a short time, and never shared between clusters.
package etcd
