// Package trace writes observations, decisions and results to a file of JSON lines:
// one DecisionRecord for each decision about a control plane. The Observations of a trace can be
// replayed.
//
// A Writer omits a record that equals the last record of the same control plane. A
// settled control plane therefore writes nothing. Two records are equal if they
// differ only in
//
//   - the time of an observation: DecisionRecord.Time, Observation.Now, Fact.At, Blocker.Since.
//     The time of an event counts;
//   - the time until the next observation: Wait.Recheck;
//   - the lag of a member, on the same side of model.MaxLag;
//   - the local port of a connection in the text of an error.
//
// The next record of the control plane holds the number of omitted records and the
// time of the last one. Flush and Forget write the last omitted record. A process that
// is killed loses only that record.
package trace
