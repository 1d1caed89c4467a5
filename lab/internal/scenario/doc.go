// Package scenario lists the scenarios of the lab, and has the commands that play them. Each scenario starts a
// lab, runs a cluster through a situation with real components, and reports PASS or FAIL with the measured value
// for each check.
//
// The scenarios are in cases, one package for each feature, and no such package imports another. What they share is in
// harness. Package soak builds on the harness too.
package scenario
