// Package scripted has the scenarios that are fixed lists of the steps of `lab soak`.
package scripted
