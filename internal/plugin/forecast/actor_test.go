package forecast

import "testing"

func TestEachEventNamesItsActor(t *testing.T) {
	got := map[string]Actor{}
	for _, e := range foresee(t, fleet(1, 1, true)).Events {
		got[e.Text] = e.By
		if e.By == ByOthers || (e.By == ByDrover) != (e.Rule != "") {
			t.Errorf("%q with rule %q is by %q", e.Text, e.Rule, e.By)
		}
	}
	for text, want := range map[string]Actor{
		"the host of new-1 starts":                 "infrastructure",
		"new-1 joins etcd as a learner":            "RKE2",
		"load balancers have removed m1":           "time",
		"release the pre-drain hook of Machine m1": "Drover",
		"the Machine controller drains m1":         "core",
	} {
		if got[text] != want {
			t.Errorf("%q is by %q, want %q", text, got[text], want)
		}
	}
}
