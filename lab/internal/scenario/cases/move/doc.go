// Package move has the scenarios of `clusterctl move`, also into the moved cluster itself, and of a restored
// management cluster.
package move
