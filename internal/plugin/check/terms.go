package check

import "github.com/drover-project/drover/internal/plugin/explain"

// Terms returns all checks with what each finds, in the order of the output.
func Terms() []explain.Term {
	var out []explain.Term
	for _, c := range checks {
		out = append(out, explain.Term{Name: string(c.name), Meaning: c.meaning})
	}
	return out
}

var resultMeanings = map[Result]string{
	Skipped: "The check does not apply, or --skip leaves it out.",
	Passed:  "Everything was read, and nothing was found.",
	Warning: "A risk that does not stop the upgrade.",
	Unknown: "A cluster is unreachable, a permission is missing, or the plugin does not know the release.",
	Blocked: "The upgrade would be refused, would not end, or would break something.",
}

// ResultTerms returns all results with their meanings, from the best to the worst.
func ResultTerms() []explain.Term { return explain.Terms(results, resultMeanings) }
