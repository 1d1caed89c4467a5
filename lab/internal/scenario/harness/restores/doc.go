// Package restores takes snapshots, drives an RKE2Restore, and checks which data a restore has kept.
package restores
