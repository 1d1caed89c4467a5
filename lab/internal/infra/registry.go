package infra

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"
)

// owner is the LabMachine of a machine. After a move, the owner is the LabMachine in the other management cluster.
type owner struct {
	uid     types.UID
	key     types.NamespacedName
	cluster types.NamespacedName
	// hostname is the name from a pool of hostnames, empty without a pool.
	hostname string
	// deleting is true if the Machine has a deletion timestamp.
	deleting bool
}

// registry records the owner of each machine. Names of machines are unique in all namespaces.
type registry struct {
	mu     sync.Mutex
	owners map[string]owner
}

func newRegistry() *registry { return &registry{owners: map[string]owner{}} }

// claim reserves a machine name, and returns false if the name has another owner.
func (r *registry) claim(name string, o owner) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	known, ok := r.owners[name]
	if ok && known.uid != o.uid {
		return false
	}
	o.hostname = known.hostname
	r.owners[name] = o
	return true
}

// takeHostname reserves the first available hostname of a pool, or returns the reserved hostname. found is false if all
// hostnames are in use.
func (r *registry) takeHostname(name string, pool []string) (hostname string, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	mine := r.owners[name]
	if mine.hostname != "" {
		return mine.hostname, true
	}
	taken := map[string]bool{}
	for _, o := range r.owners {
		taken[o.hostname] = true
	}
	for _, hostname := range pool {
		if !taken[hostname] {
			mine.hostname = hostname
			r.owners[name] = mine
			return hostname, true
		}
	}
	return "", false
}

// adopt changes the owner of a machine to the LabMachine with this UID. The LabMachine must have the same key as the
// previous owner, and the caller must have compared the provider IDs.
func (r *registry) adopt(name string, key types.NamespacedName, uid types.UID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	known, ok := r.owners[name]
	if ok && known.key == key {
		known.uid = uid
		r.owners[name] = known
	}
}

// setDeleting records whether the Machine of the LabMachine with this UID is being deleted, and reports a change.
func (r *registry) setDeleting(name string, uid types.UID, deleting bool) (changed bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	known, ok := r.owners[name]
	if !ok || known.uid != uid || known.deleting == deleting {
		return false
	}
	known.deleting = deleting
	r.owners[name] = known
	return true
}

// release ends the reservation of a name.
func (r *registry) release(name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.owners, name)
}

func (r *registry) ownerOf(name string) (owner, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	o, ok := r.owners[name]
	return o, ok
}
