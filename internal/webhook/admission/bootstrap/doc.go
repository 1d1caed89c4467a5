// Package bootstrap contains the admission rules and defaults for RKE2Configs
// and RKE2ConfigTemplates. Control planes inline the spec of an RKE2Config, and
// also use these rules.
package bootstrap
