// Package optimistic makes patches that never overwrite a change of another writer.
package optimistic

import "sigs.k8s.io/controller-runtime/pkg/client"

// From returns the merge patch from an object as it was read. The patch fails with a conflict if the object has changed
// since that read.
func From(read client.Object) client.Patch {
	return client.MergeFromWithOptions(read, client.MergeFromWithOptimisticLock{})
}

// SameObject returns the merge patch from an object as it was read, for a value that no other writer changes. The patch
// fails only if another object has taken the name since that read.
func SameObject(read client.Object) client.Patch {
	// The patch then contains the UID, which the API server refuses to change.
	withoutUID := read.DeepCopyObject().(client.Object)
	withoutUID.SetUID("")
	return client.MergeFrom(withoutUID)
}
