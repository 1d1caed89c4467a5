// Package failure has the scenarios in which a host, a Node, an etcd member or the manager fails.
package failure
