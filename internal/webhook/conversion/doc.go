// Package conversion converts the kinds between the served API versions. The hub is v1beta2, which is the storage
// version. The other version is v1beta1.
//
// Both directions are lossless. Each direction is a pure function that never fails because of an object's content. A
// read in v1beta1 therefore needs no CRDs of other providers, and one unusual object does not make a kind unreadable.
// Admission validates the content. Fields that the target version does not support are stored in the annotation
// cluster.x-k8s.io/conversion-data of the converted object, in both directions:
//
//   - on a v1beta1 object, the annotation contains part of a v1beta2 object, as for every Cluster API provider;
//   - on a v1beta2 object, the annotation contains part of a v1beta1 object: the deprecated fields, the apiVersion and
//     namespace of the infrastructureRef, durations with fractions of a second, and status fields that only v1beta1 has.
//
// The annotation exists only if the conversion would otherwise lose data. When converting back, a stored value applies
// if it still corresponds to the fields of the object. If the object was changed in the meantime, the object takes
// precedence. Other providers of the same API, or users, may have written the annotation, so invalid content is
// ignored.
//
// The versions differ as follows:
//
//   - machineTemplate.infrastructureRef of v1beta1 takes precedence over the deprecated infrastructureRef. The same
//     applies to nodeDrainTimeout. The deprecated fields are preserved.
//   - A v1beta2 reference has no version. In v1beta1, the reference has its original version, the version of a previous
//     reference to the same kind, or v1beta1, and the namespace of the object.
//   - Durations are rounded up to seconds, because a timeout of 0 means that there is no timeout.
//   - replicas and version of a v1beta1 RKE2ControlPlaneTemplate have no effect, because the Cluster's topology sets
//     both. The fields are preserved. A control plane without a version has an empty version, which admission rejects.
//   - conditions, counters and flags of the v1beta1 status are computed from the v1beta2 status. Values that a v1beta1
//     client wrote are preserved until the status changes.
package conversion
