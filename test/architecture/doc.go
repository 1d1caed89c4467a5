// Package architecture checks rules about the source: imports go one way, the planner and its neighbors have no I/O and
// no clock, conditions are easy to read, and no code matches a sentence.
package architecture
