// Package observe creates the model.Observation of a control plane. What can't be
// read becomes an unknown fact with a reason. Only failed reads of essential
// management objects are errors.
package observe
