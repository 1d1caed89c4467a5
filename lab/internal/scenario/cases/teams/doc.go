// Package teams has the scenario in which two teams share a management cluster, as docs/multi-tenancy.md describes.
package teams
