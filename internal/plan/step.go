package plan

// Step is one step of the order in which a server leaves, counted from 1. Zero
// is none of them.
type Step int

// The order in which a server leaves.
const (
	ReplacementVotes Step = 1 + iota
	NoOtherLeaves
	LoadBalancers
	Drain
	Quorum
	Leadership
	MemberRemoval
	Release
	Destruction
	// Steps is the number of steps.
	Steps = int(Destruction)
)

// titles name the steps as something to be reached.
var titles = [Steps + 1]string{
	ReplacementVotes: "a replacement has joined and votes",
	NoOtherLeaves:    "no other server is leaving",
	LoadBalancers:    "load balancers no longer send clients to the server",
	Drain:            "the Node is drained, volumes are detached and all foreign hooks are removed",
	Quorum:           "the other members keep quorum",
	Leadership:       "another voter leads",
	MemberRemoval:    "the etcd member is removed",
	Release:          "etcd's member list confirms the removal, and the Machine is released",
	Destruction:      "the host is deleted and the Machine is gone",
}

// String says what is reached with the step.
func (s Step) String() string {
	if s < 0 || int(s) > Steps {
		return ""
	}
	return titles[s]
}
