package model

// CauseWorker is an unreachable worker that knows no server that stays.
const CauseWorker WaitCause = "Worker"

// StrandedWorker is an unreachable worker whose way back depends on the servers that the worker knew when it last
// reported. RKE2 stores their addresses, and otherwise has only the address at which the worker joined (k3s-io/k3s:
// pkg/agent/loadbalancer).
type StrandedWorker struct {
	Machine string `json:"machine"`
	// JoinedAt is the host at which the worker joined: the address of a server, or a previous endpoint.
	JoinedAt string `json:"joinedAt"`
	// Knows are the Machines of the existing servers that the worker knows, sorted.
	Knows []string `json:"knows,omitzero"`
	// JoinURL is the value of the key "server" for a new worker, empty if there is none now.
	JoinURL string `json:"joinURL,omitzero"`
}
