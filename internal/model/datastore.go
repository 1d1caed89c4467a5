package model

// Datastore is the kind of store in which a control plane keeps its data. The kind
// decides whether Drover can read the etcd membership.
type Datastore string

// The kinds of datastores.
const (
	// Embedded means that the servers run etcd members which Drover can ask.
	Embedded Datastore = ""
	// External means that the data outlive all servers. There are no etcd
	// members.
	External Datastore = "external"
	// Inaccessible means that the servers run etcd members, but no Secret holds
	// the CA to ask them. RKE2 alone looks after the
	// membership, and the data are lost with the last server.
	Inaccessible Datastore = "inaccessible"
)

// HasMembers reports whether there are etcd members that Drover can ask.
func (c *ControlPlane) HasMembers() bool { return c.Datastore == Embedded }
