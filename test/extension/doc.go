// Package extension tests who may call the runtime extension of the product's manager. The tests have a package of their
// own, because a process can run the controllers of only one manager.
package extension
