package model

// HoldSetting is the setting with which the user holds rollouts.
type HoldSetting string

const (
	// HeldByAnnotation means that only the annotation hold-rollout is set.
	HeldByAnnotation HoldSetting = ""
	// HeldByField means that only spec.rollout.hold is set.
	HeldByField HoldSetting = "Field"
	// HeldByBoth means that the annotation and the field are set.
	HeldByBoth HoldSetting = "Both"
)
