// Package harness runs a scenario in a lab, and has the steps and checks that several features share: Run
// (progress, checks, figures), Spec (the manifests of a cluster) and Cluster (access and waiting). The harness knows no
// scenario.
package harness
