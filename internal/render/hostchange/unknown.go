package hostchange

// Unknown is the previous value of a Setting that came from a reference which the spec no longer has. The new value
// replaces any value on the host.
const Unknown = "(the content of a former reference)"
