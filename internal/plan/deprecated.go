package plan

import "cmp"

// previousRuleNames maps the rule names of earlier releases to today's. Merged rules
// share a value. A removed rule has the empty value.
var previousRuleNames = map[string]string{
	"broken_outdated_server_goes_first":  "replace_failed_server_first",
	"broken_surplus_goes_first":          "replace_failed_server_first",
	"control_plane_is_healthy":           "require_healthy_control_plane",
	"data_is_not_started_over":           "never_reinitialize_cluster",
	"dead_member_goes_first":             "remove_failed_member_first",
	"drain_comes_before_member":          "drain_before_member_removal",
	"etcd_confirms_removal":              "confirm_member_removal",
	"etcd_hop_is_bridged":                "etcd_upgrade_path",
	"first_server_starts_alone":          "start_first_server_alone",
	"foreign_hooks_come_first":           "wait_for_foreign_hooks",
	"hidden_etcd_is_opened_first":        "require_etcd_access",
	"hidden_etcd_keeps_quorum":           "keep_quorum_without_etcd_access",
	"hooks_are_kept":                     "keep_deletion_hooks",
	"joiner_is_let_in_first":             "wait_for_join_before_release",
	"last_voter_stays":                   "keep_quorum",
	"leader_moves_first":                 "move_leader_first",
	"load_balancers_let_go_first":        "remove_from_load_balancers_before_drain",
	"member_is_removed_by_the_safe_path": "remove_member_safely",
	"missing_server_is_created":          "create_missing_server",
	"one_server_joins_at_a_time":         "join_one_server_at_a_time",
	"orphan_member_is_removed":           "remove_unmatched_member",
	"outdated_server_is_replaced":        "replace_outdated_server",
	"quorum_survives_removal":            "keep_quorum",
	"released_server_disappears":         "wait_for_host_deletion",
	"rollout_is_held":                    "hold_rollout",
	"spec_can_be_followed":               "hold_rollout",
	"strange_member_is_settled_first":    "",
	"surplus_server_is_deleted":          "delete_surplus_server",
	"unhealthy_server_is_replaced":       "replace_unhealthy_server",
	"whole_control_plane_is_deleted":     "delete_whole_control_plane",
}

// CurrentRuleName returns today's name for the rule name of an earlier release. Other
// names are returned unchanged, also the name of a removed rule.
func CurrentRuleName(name string) string {
	return cmp.Or(previousRuleNames[name], name)
}

// IsRemovedRule reports whether an earlier release had a rule of that name, and no rule
// has replaced the rule.
func IsRemovedRule(name string) bool {
	current, known := previousRuleNames[name]
	return known && current == ""
}
