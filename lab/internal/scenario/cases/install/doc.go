// Package install has the scenario that installs, upgrades and deletes Drover with clusterctl.
package install
