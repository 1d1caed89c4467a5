// Package storytest plays stories on the model of internal/sim/environment. Tests use it to record what Drover would
// observe in a story.
package storytest
