package reporttest

import "regexp"

// Alarm matches what no view may show about a healthy cluster: a word of alarm, the advice to delete or to repair
// something, a rollout slot without a limit, and the error of a client.
var Alarm = regexp.MustCompile(`(?i)blocked|stuck|attention|needs you[:,]|without an operator|warning|\bunhealthy\b|unavailable|` +
	`delete (the|its|their|a) (machine|pod)|repair the|set the spec back|has a rollout slot|` +
	`rate limiter|deadline exceeded|connection re(set|fused)|dial tcp|failed to`)
