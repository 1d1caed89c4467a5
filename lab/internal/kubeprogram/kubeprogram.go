// Package kubeprogram contains the environment of Kubernetes and etcd programs in the lab.
package kubeprogram

const (
	// GarbageCollection is the value of GOGC. Seven control planes start one after the other on two cores. With a lower
	// value, starting programs use much of their time for garbage collection. With this value, all programs together
	// need 3 GiB.
	GarbageCollection = "200"
	// Processors is the value of GOMAXPROCS in a machine, the number of cores that RKE2 recommends.
	Processors = "2"
)

// Environment returns the variables in the form NAME=VALUE.
func Environment() []string {
	return []string{"GOGC=" + GarbageCollection, "GOMAXPROCS=" + Processors}
}
