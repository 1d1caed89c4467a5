// Package model holds the plain values that the planner reads and writes: a
// Observation of what was observed, and the Decision that follows from it.
//
// The package imports nothing but the standard library, and no value in it
// holds a client, an API pointer or a function. An Observation can therefore be
// printed, compared, stored and replayed.
//
// Observations and Decisions have an exact JSON form: what is read is what was
// written, to the nanosecond and to the difference between an empty list and
// none. A key that is absent means false, zero, empty, nil or unknown. Member IDs
// are decimal numbers in quotes, because many JSON readers would round numbers
// of that size. An Action has its kind beside its fields.
package model
