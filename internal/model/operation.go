package model

// Operation is what a user has requested with an object of its own. At
// most one field is set.
type Operation struct {
	Restore  *Restore  `json:"restore,omitzero"`
	Rotation *Rotation `json:"rotation,omitzero"`
}

// OperationKind is the kind of the object that requests an operation.
type OperationKind string

// The kinds of operations.
const (
	NoOperation       OperationKind = ""
	RestoreOperation  OperationKind = "RKE2Restore"
	RotationOperation OperationKind = "RKE2Rotation"
)

// ActiveOperation returns the kind and the name of the current operation. A pending
// rotation does not count, because it restricts nothing.
func (o Operation) ActiveOperation() (kind OperationKind, name string) {
	if o.Restore != nil {
		return RestoreOperation, o.Restore.Name
	}
	if o.Rotation.Active() {
		return RotationOperation, o.Rotation.Name
	}
	return NoOperation, ""
}
