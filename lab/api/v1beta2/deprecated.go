package v1beta2

// Reasons of the conditions UserDataSucceeded and BootstrapExecSucceeded.
const (
	// Deprecated: compare the status of the condition UserDataSucceeded with Unknown.
	UserDataRunningReason = "Running"
	// Deprecated: compare the status of the condition UserDataSucceeded with True.
	UserDataSucceededReason = "Succeeded"
	// Deprecated: compare the status of the condition UserDataSucceeded with False.
	UserDataFailedReason = "Failed"
	// Deprecated: compare the status of the condition BootstrapExecSucceeded with Unknown.
	BootstrapRunningReason = "BootstrapRunning"
	// Deprecated: compare the status of the condition BootstrapExecSucceeded with True.
	BootstrapSucceededReason = "BootstrapSucceeded"
	// Deprecated: compare the status of the condition BootstrapExecSucceeded with False.
	BootstrapFailedReason = "BootstrapFailed"
)
