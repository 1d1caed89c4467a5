// Package snapshot has the scenarios about scheduled snapshots and snapshots before a rollout.
package snapshot
