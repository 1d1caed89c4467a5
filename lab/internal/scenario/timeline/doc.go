// Package timeline records the observations of one run of the lab, and evaluates them.
//
// A run appends Events to a Log. All results are computed only from these events: rows with phases and marks (Build),
// the checks of the order in which a server must leave (CheckLeaving), a table for the terminal (Text) and one
// self-contained page (HTML). Except for the given writer, the package has no I/O, so a recorded log can be evaluated
// again later.
package timeline
