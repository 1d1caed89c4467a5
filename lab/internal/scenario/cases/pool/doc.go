// Package pool contains the scenarios with hosts that outlive their Machines.
package pool
