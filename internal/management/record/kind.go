package record

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

// Kind is a kind of operation. Operations of different kinds may have the same name.
type Kind int

// The kinds, in the order in which their requests become the current operation.
const (
	Restores Kind = iota
	Rotations
)

// Kinds returns all kinds.
func Kinds() []Kind { return []Kind{Restores, Rotations} }

// kinds contains what differs between the kinds.
var kinds = [...]struct {
	name model.OperationKind
	// noun is also the suffix of the record's Secret.
	noun, participle string
	// otherSource describes an operation with another Source.
	otherSource string
	// annotation names the operation on the control plane from its start on, and on the
	// Machines that the operation creates.
	annotation string
	object     client.Object
	list       client.ObjectList
}{
	Restores: {
		name: model.RestoreOperation, noun: "restore", participle: "restored", otherSource: "a restore of other data",
		annotation: controlplanev1.RestoreAnnotation, object: &controlplanev1.RKE2Restore{}, list: &controlplanev1.RKE2RestoreList{},
	},
	Rotations: {
		name: model.RotationOperation, noun: "rotation", participle: "rotated", otherSource: "a rotation with another spec.what",
		annotation: controlplanev1.RotationAnnotation, object: &controlplanev1.RKE2Rotation{}, list: &controlplanev1.RKE2RotationList{},
	},
}

// String returns the kind of the object that requests the operation.
func (k Kind) String() string { return string(kinds[k].name) }

// New returns an empty object that requests the operation.
func (k Kind) New() client.Object {
	object, _ := kinds[k].object.DeepCopyObject().(client.Object)
	return object
}

// SecretName returns the name of the Secret with the record of an operation.
func (k Kind) SecretName(operation string) string { return operation + "-" + kinds[k].noun }

// IsRecord reports whether a Secret may contain a record.
func IsRecord(secret client.Object) bool {
	return slices.ContainsFunc(Kinds(), func(k Kind) bool { return strings.HasSuffix(secret.GetName(), k.SecretName("")) })
}

// HasRecord reports whether a Secret has the name and the key of a record.
func HasRecord(secret *corev1.Secret) bool {
	return IsRecord(secret) && len(secret.Data[recordKey]) > 0
}
