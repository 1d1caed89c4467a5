// Package rotations checks the certificates, keys and tokens of a cluster before and after a rotation.
package rotations
