// Package gitops tests the verdicts of Helm, Flux and Argo CD, as docs/operate/gitops.md describes them.
package gitops
