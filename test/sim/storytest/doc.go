// Package storytest plays stories on the model of internal/sim/environment: the text
// files of internal/sim/stories, and random walks. The tests of other packages
// record what Drover would observe in a story.
package storytest
