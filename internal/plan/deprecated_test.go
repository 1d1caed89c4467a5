package plan_test

import (
	"testing"

	"github.com/drover-project/drover/internal/plan"
)

// test/surface checks that every released name leads to a rule.
func TestRuleNamesOfEarlierReleases(t *testing.T) {
	for name, want := range map[string]string{
		"dead_member_goes_first":          "remove_failed_member_first",
		"last_voter_stays":                "keep_quorum",
		"quorum_survives_removal":         "keep_quorum",
		"strange_member_is_settled_first": "strange_member_is_settled_first",
		"nonsense":                        "nonsense",
		"":                                "",
	} {
		if got, removed := plan.CurrentRuleName(name), plan.IsRemovedRule(name); got != want || removed != (name == "strange_member_is_settled_first") {
			t.Errorf("%q is %q today, want %q; removed: %v", name, got, want, removed)
		}
	}
	for _, r := range plan.Rules() {
		if plan.CurrentRuleName(r.Name) != r.Name || plan.IsRemovedRule(r.Name) {
			t.Errorf("rule %s has the name of a previous rule", r.Name)
		}
	}
}
