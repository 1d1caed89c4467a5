// Package restore has the scenarios that restore etcd from a snapshot or from a surviving member.
package restore
