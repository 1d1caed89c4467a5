package model

// Operation is the one slot for what a user has requested with an object of its own. At
// most one field is set.
type Operation struct {
	Restore *Restore `json:"restore,omitzero"`
}

// OperationKind is the kind of the object that requests an operation.
type OperationKind string

// The kinds of operations.
const (
	NoOperation      OperationKind = ""
	RestoreOperation OperationKind = "RKE2Restore"
)

// ActiveOperation returns the kind and the name of the operation in the slot.
func (o Operation) ActiveOperation() (kind OperationKind, name string) {
	if o.Restore != nil {
		return RestoreOperation, o.Restore.Name
	}
	return NoOperation, ""
}

// HasOperation reports whether the slot contains an operation.
func (o Operation) HasOperation() bool { return o != Operation{} }
