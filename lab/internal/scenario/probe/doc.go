// Package probe observes a lab from outside while a scenario runs, and writes the observations to a
// timeline.Log.
//
// The package contains clients that write and read through the load balancer, watches on the management and the
// workload cluster, and probes for etcd's member list, etcd's number of MemberRemove calls, and the memory of all
// processes. Except for the writer's ConfigMaps, a probe never changes the cluster.
package probe
