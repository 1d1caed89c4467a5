// Package soak lets an operator play a random or fixed list of steps on a cluster, while package judge checks the
// guarantees.
package soak
