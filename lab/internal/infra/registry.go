package infra

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"

	"github.com/drover-project/drover/lab/internal/machine"
)

// owner is the LabMachine of a machine. After a move, the owner is the LabMachine in the other management cluster.
type owner struct {
	uid     types.UID
	key     types.NamespacedName
	cluster types.NamespacedName
	// hostname is the name from a pool of hostnames, empty without a pool.
	hostname string
	// pooled is true once the host with the hostname, which outlives the LabMachine, has booted for the LabMachine.
	pooled bool
	// deleting is true if the Machine has a deletion timestamp.
	deleting bool
}

// machine returns the name of the owner's machine in the machine manager.
func (o owner) machine() string {
	if o.pooled {
		return o.hostname
	}
	return o.key.Name
}

// registry records the owner of each machine, by the name of the LabMachine. These names are unique in all namespaces.
type registry struct {
	mu     sync.Mutex
	owners map[string]owner
	// hosts are the hosts of pools that have booted, with what happens to the disk at the next boot.
	hosts map[string]machine.Disk
}

func newRegistry() *registry {
	return &registry{owners: map[string]owner{}, hosts: map[string]machine.Disk{}}
}

// claim reserves a machine name, and returns false if the name has another owner.
func (r *registry) claim(name string, o owner) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	known, ok := r.owners[name]
	if _, isHost := r.hosts[name]; (ok && known.uid != o.uid) || (isHost && known.hostname != name) {
		return false
	}
	o.hostname, o.pooled = known.hostname, known.pooled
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

// ownerOfMachine returns the owner of the machine with this name in the machine manager. A free host has no owner.
func (r *registry) ownerOfMachine(name string) (owner, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, o := range r.owners {
		if o.machine() == name {
			return o, true
		}
	}
	return owner{}, false
}

// host returns what happens to the disk of a host at the next boot. used is false for a host that has never booted.
func (r *registry) host(hostname string) (disk machine.Disk, used bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	disk, used = r.hosts[hostname]
	return disk, used
}

// setPooled records that the reserved host has booted for a LabMachine.
func (r *registry) setPooled(name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	known := r.owners[name]
	known.pooled = true
	r.owners[name], r.hosts[known.hostname] = known, machine.KeepDisk
}

// setWiped records that the next LabMachine of a host gets an empty disk.
func (r *registry) setWiped(hostname string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.hosts[hostname] = machine.WipeDisk
}
