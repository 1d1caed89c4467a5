package environment

import "encoding/binary"

// Codec packs Worlds and Views into words: one word for the control plane, one for
// each server, one for a rotation, and one for the Budget. A field that is not packed would merge
// different states of an exploration, so a test checks every field.
type Codec struct {
	// Servers is the number of servers that are packed. Worlds and Views must be sorted.
	Servers int
	// Rotation is true if the Rotation is packed.
	Rotation bool
}

// MaxWords is the maximum of Codec.Words.
const MaxWords = MaxServers + 3

// Words returns the length of a packed World or View. The last word is the PackedBudget.
func (c Codec) Words() int {
	if c.Rotation {
		return c.Servers + 3
	}
	return c.Servers + 2
}

// Positions in the word of the control plane. Enumerations have four bits.
const (
	surgeAt     = 8
	modeAt      = 60
	snapshotAt  = 16
	variantAt   = 20 // an enumeration that only a World or only a View has
	switchesAt  = 24
	operationAt = 40
	endpointAt  = 57
	enumeration = 1<<4 - 1
)

func (w *World) switches() [16]*bool {
	return [...]*bool{
		&w.Initialized, &w.RemovalsIgnored, &w.WholeDeleted, &w.Paused, &w.ClientPorts, &w.External, &w.Inaccessible, &w.Firewall, &w.Placeholder, &w.VersionLowered,
		&w.MinorChange, &w.Held, &w.Turn.WindowClosed, &w.Turn.Limited, &w.Turn.PlaceOffered, &w.Turn.PlaceTaken,
	}
}

func (v *View) switches() [16]*bool {
	return [...]*bool{
		&v.Initialized, &v.WholeDeleted, &v.Paused, &v.External, &v.Inaccessible, &v.Firewall, &v.Placeholder, &v.EtcdUnknown, &v.WorkloadUnknown, &v.VersionLowered,
		&v.MinorChange, &v.Held, &v.Turn.WindowClosed, &v.Turn.Limited, &v.Turn.PlaceOffered, &v.Turn.PlaceTaken,
	}
}

func (o *Operation) switches() [9]*bool {
	return [...]*bool{&o.LossAccepted, &o.StorageAway, &o.FormerNodes, &o.FromMember, &o.NewerSnapshot, &o.OtherCluster, &o.OtherClusterAccepted, &o.Supersedes, &o.CopyGone}
}

// Pack appends a World.
func (c Codec) Pack(out []uint64, w *World) []uint64 {
	switches, endpoint := w.switches(), w.Endpoint.switches()
	out = append(out, uint64(w.Replicas)|uint64(w.Surge)<<surgeAt|uint64(w.RolloutSnapshot)<<snapshotAt|uint64(w.Defect)<<variantAt|
		packSwitches(switches[:]...)<<switchesAt|w.Operation.pack()<<operationAt|packSwitches(endpoint[:]...)<<endpointAt|uint64(w.InPlace)<<modeAt)
	for _, s := range w.Servers[:c.Servers] {
		out = append(out, uint64(s))
	}
	if c.Rotation {
		out = append(out, w.Rotation.pack())
	}
	var budget uint64
	for i, left := range &w.FaultsLeft {
		budget |= uint64(left) << (2 * i)
	}
	return append(out, budget)
}

// Unpack returns the World that Pack has packed.
func (c Codec) Unpack(words []uint64) World {
	head := words[0]
	w := World{
		Replicas: uint8(head), Surge: uint8(head >> surgeAt), RolloutSnapshot: SnapshotState(head >> snapshotAt & enumeration),
		Defect: Defect(head >> variantAt & enumeration), Operation: unpackOperation(head >> operationAt), InPlace: Mode(head >> modeAt),
	}
	switches, endpoint := w.switches(), w.Endpoint.switches()
	unpackSwitches(head>>switchesAt, switches[:]...)
	unpackSwitches(head>>endpointAt, endpoint[:]...)
	for i, s := range words[1 : 1+c.Servers] {
		w.Servers[i] = Server(s)
	}
	if c.Rotation {
		w.Rotation = unpackRotation(words[1+c.Servers])
	}
	for i := range w.FaultsLeft {
		w.FaultsLeft[i] = uint8(words[c.Words()-1] >> (2 * i) & MaxFaults)
	}
	return w
}

// PackView appends a View, like a World with an empty Budget.
func (c Codec) PackView(out []uint64, v *View) []uint64 {
	switches, endpoint := v.switches(), v.Endpoint.switches()
	out = append(out, uint64(v.Replicas)|uint64(v.Surge)<<surgeAt|uint64(v.RolloutSnapshot)<<snapshotAt|uint64(v.Survivors)<<variantAt|
		packSwitches(switches[:]...)<<switchesAt|v.Operation.pack()<<operationAt|packSwitches(endpoint[:]...)<<endpointAt|uint64(v.InPlace)<<modeAt)
	for _, s := range v.Servers[:c.Servers] {
		out = append(out, uint64(s))
	}
	if c.Rotation {
		out = append(out, v.Rotation.pack())
	}
	return append(out, 0)
}

// Append appends the Choice. No packed Choice is the beginning of another.
func (c *Choice) Append(out []byte) []byte {
	head := uint64(c.Verb) | packSwitches(&c.First, &c.Restored, &c.PreTerminateOnly, &c.Remediate)<<8 | uint64(c.Step)<<16 | uint64(c.Round)<<24
	for _, word := range [...]uint64{head, uint64(c.On), uint64(c.To), uint64(len(c.Precondition)), uint64(len(c.Outcome))} {
		out = binary.LittleEndian.AppendUint64(out, word)
	}
	return append(append(out, c.Precondition...), c.Outcome...)
}

func (o *Operation) pack() uint64 {
	switches := o.switches()
	return uint64(o.Kind) | uint64(o.Stage)<<4 | packSwitches(switches[:]...)<<8
}

func unpackOperation(word uint64) Operation {
	o := Operation{Kind: OperationKind(word & enumeration), Stage: Stage(word >> 4 & enumeration)}
	switches := o.switches()
	unpackSwitches(word>>8, switches[:]...)
	return o
}

func (r *Rotation) pack() uint64 {
	return uint64(r.Subject) | uint64(r.Step)<<4 | uint64(r.Snapshot)<<8 | uint64(r.Call)<<12 | uint64(r.Worker)<<16 | uint64(r.Stored)<<20 |
		uint64(r.Round)<<24 | uint64(r.Workers)<<32 | packSwitches(&r.Started, &r.OutageAccepted, &r.Impossible, &r.NewKeyInUse)<<40
}

func unpackRotation(word uint64) Rotation {
	r := Rotation{
		Subject: Subject(word & enumeration), Step: RotationStep(word >> 4 & enumeration), Snapshot: SnapshotState(word >> 8 & enumeration),
		Call: CallProgress(word >> 12 & enumeration), Worker: WorkerState(word >> 16 & enumeration), Stored: Generation(word >> 20 & enumeration),
		Round: uint8(word >> 24), Workers: uint8(word >> 32),
	}
	unpackSwitches(word>>40, &r.Started, &r.OutageAccepted, &r.Impossible, &r.NewKeyInUse)
	return r
}

func packSwitches(switches ...*bool) uint64 {
	var word uint64
	for i, on := range switches {
		if *on {
			word |= 1 << i
		}
	}
	return word
}

func unpackSwitches(word uint64, switches ...*bool) {
	for i, on := range switches {
		*on = word>>i&1 == 1
	}
}

// PackedBudget has two bits for each fault.
type PackedBudget uint64

// Covers reports whether at least as many of each fault are left. The
// subtraction compares every second fault at once, with a spare bit between two
// faults.
func (p PackedBudget) Covers(other PackedBudget) bool {
	const faults, lacking = 0x3333333333333333, 0x4444444444444444
	even := (p&faults | lacking) - other&faults
	odd := (p>>2&faults | lacking) - other>>2&faults
	return even&odd&lacking == lacking
}
