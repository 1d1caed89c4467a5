// Package controlplane contains the admission rules and defaults for
// RKE2ControlPlanes, RKE2ControlPlaneTemplates and the scale subresource.
package controlplane
