// Package inplace has the scenarios that change hosts in place, and the minor upgrade by replacement that shares their
// checks.
package inplace
