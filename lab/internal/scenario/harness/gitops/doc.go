// Package gitops imitates a GitOps tool: a second writer that applies committed objects again and again.
package gitops
