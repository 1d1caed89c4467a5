// Package stories plays the text files of internal/sim/stories, and random walks, on the model of the planner.
package stories
