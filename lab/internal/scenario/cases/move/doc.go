// Package move has the scenarios of `clusterctl move`, also into the moved cluster itself.
package move
