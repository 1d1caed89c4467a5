// Package hostchange describes a change of a running host as plain values. The renderer creates a Change, and a task
// on the node applies the Change.
package hostchange

import (
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/release"
)

// Change is the difference between two rendered configurations of one node. A Change contains secrets.
type Change struct {
	// Purpose is why the node restarts.
	Purpose model.RestartPurpose
	// Service is "server" or "agent".
	Service string
	// DataDir is the directory of RKE2's state.
	DataDir string
	// From and To are the RKE2 releases before and after the change. They are equal if the release stays.
	From, To string
	// Source is where the release To comes from.
	Source Source
	// Reversible is false if the data can't be read by the release From afterwards: the minor version, the line of
	// etcd, or the image of etcd or the API server changes on a server. The host then does not revert, and saves a
	// local snapshot first.
	Reversible bool
	// Demands are what the host tests before it changes anything.
	Demands []release.Demand
	// Settings are the keys of config.yaml that change, sorted.
	Settings []Setting
	// Files are the other files that change, sorted by path.
	Files []File
	// Rotation is what the restart rotates. The host does not revert a change with a Token. A change without another
	// release, Settings and Files is a rotation alone: the host saves no snapshot and reverts nothing.
	Rotation Rotation
	// RestoresOnFailure lets a server go back from a change that is not Reversible: the host restores its previous files
	// and its local snapshot. The server must be the only one.
	RestoresOnFailure bool
	// Snapshot is for ForRestore: the path of a snapshot on the host whose data the only server gets. Rotation.Token is
	// then the token that opens the snapshot. If RKE2 is not healthy afterwards, the host goes back to its present data.
	Snapshot string
	// Request and Age are for ForReboot, which has no other part. A host reboots at most once for each Request, and not if
	// it has been up for less than the Age of the request.
	Request string
	Age     time.Duration
}

// Rotation is the part of a rotation that a host does. The zero value rotates nothing.
type Rotation struct {
	// Certificates removes the certificates of the node and their keys while RKE2 is stopped, so that RKE2 creates new ones.
	Certificates bool
	// Keys is how the API server gets the encryption keys that RKE2 fetches at its start.
	Keys Keys
	// Token is the password of the join token that the node gets, empty for none. Hash and user of the node's token stay.
	// From Prepare on, a server starts with whichever token opens the datastore: its present one or Token.
	Token string
}

// Keys is how the API server gets new encryption keys. With each value but KeysStay, a Switch succeeds only when the API
// server is known to use the key file of the host.
type Keys string

// The values of Keys.
const (
	KeysStay Keys = ""
	// KeysReload waits until the API server has read the file again.
	KeysReload Keys = "reload"
	// KeysRestart restarts the API server, which can't read Secrets until then.
	KeysRestart Keys = "restart"
)

// Source is the origin of a release. A folder on the host takes precedence over the network.
type Source struct {
	// AirGapped forbids public addresses. Without an ArtifactURL, the release comes from the registry of the node.
	AirGapped bool
	// Checksum is the SHA-256 of the release's checksum file in lower case, empty for none.
	Checksum string
	// ArtifactURL is the address of the releases, empty for RKE2's own address or, with AirGapped, for none.
	ArtifactURL string
	// Environment contains the proxy variables for downloads, as NAME=value.
	Environment []string
}

// Setting is a key of config.yaml with its previous and its new value. A value is a list of texts: empty if the key is not
// set, and one text for a string, number or boolean.
type Setting struct {
	Key string
	// List is true if the value is a list. Items that a user has added on the host stay.
	List bool
	// Plain is true if the new value is a number or a boolean, which has no quotes.
	Plain    bool
	Old, New []string
}

// File is a file that is written or removed.
type File struct {
	// Path is absolute and clean.
	Path string
	// Remove is true if the file is no longer desired. The fields below are then empty.
	Remove bool
	// Owner is "user:group" or "user", and Mode is octal, as in "0644".
	Owner, Mode string
	// Content is decoded.
	Content []byte
}
