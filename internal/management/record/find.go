package record

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/cluster-api/util/collections"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/filename"
)

// Operation is the state of one operation.
type Operation struct {
	Kind Kind
	Name string
	// Request has no Object if the object was deleted after the start.
	Request Request
	// Record is nil in the phase Requested. Its Phase is the phase of the operation, which
	// can be ahead of or behind the Secret.
	Record *Record
	// Stored is what the Secret contains, which may belong to a previous request. Nil for none.
	Stored *Record
	// NameTaken is true for a request that is refused because of its name. The record and the
	// entry of the control plane belong to another operation.
	NameTaken bool
	// Resumes is true if the control plane has lost the annotation of the start, and all servers
	// are already being deleted. The confirmation in the record still counts.
	Resumes bool
	// Lost is true for a rotation that has started, and whose record no longer exists. The phase is Requested, but the
	// rotation never starts again.
	Lost bool
	// Supersedes is the started operation that this one replaces at its start, nil for none.
	Supersedes *Operation
}

// Phase returns the phase of the operation.
func (o *Operation) Phase() Phase {
	if o.Record == nil {
		return Requested
	}
	return o.Record.Phase
}

// Is reports whether there is an operation of a kind. o may be nil.
func (o *Operation) Is(k Kind) bool { return o != nil && o.Kind == k }

// RestoresOnHost reports whether there is a restore whose verified data are on the host of the only server. o may be nil.
func (o *Operation) RestoresOnHost() bool {
	return o.Is(Restores) && o.Record != nil && o.Record.HostPath != ""
}

// Source returns the Source of the request, or of the record if the object was deleted.
func (o *Operation) Source() string {
	if o.Request.Source == "" && o.Record != nil {
		return o.Record.Source
	}
	return o.Request.Source
}

// Subject contains the objects of a cluster that show which operations have started.
type Subject struct {
	// Cluster is the name of the Cluster.
	Cluster      string
	ControlPlane *controlplanev1.RKE2ControlPlane
	Machines     collections.Machines
}

// Find returns the current operation of a cluster, nil for none. That is the oldest restore, or else the oldest
// rotation, unless an operation has started. A started operation gives way only to a verified restore. The reader
// cached lists the requests, and the reader r reads the records.
func (s Subject) Find(ctx context.Context, r, cached client.Reader) (*Operation, error) {
	var started *Operation
	var waiting []*Operation
	for _, k := range Kinds() {
		begun, others, err := s.unfinished(ctx, r, cached, k)
		if err != nil {
			return nil, err
		}
		started = cmp.Or(started, begun)
		waiting = append(waiting, others...)
	}
	if started == nil {
		return cmp.Or(waiting...), nil
	}
	// A rotation that has lost its record never continues, so it also gives way to a restore that is not verified yet.
	if i := slices.IndexFunc(waiting, func(o *Operation) bool { return o.Is(Restores) && (o.Phase() == Verified || started.Lost) }); i >= 0 {
		waiting[i].Supersedes = started
		return waiting[i], nil
	}
	return started, nil
}

// unfinished returns the operation of a kind that has started, nil for none, and the operations that wait, in order.
func (s Subject) unfinished(ctx context.Context, r, cached client.Reader, k Kind) (started *Operation, waiting []*Operation, err error) {
	all, err := k.requests(ctx, cached, client.ObjectKey{Namespace: s.ControlPlane.Namespace, Name: s.Cluster})
	if err != nil {
		return nil, nil, err
	}
	for _, q := range all {
		if q.ShowsEnd() {
			continue
		}
		o, err := s.State(ctx, r, q.Object.GetName(), q)
		switch {
		case err != nil:
			return nil, nil, err
		case o.Phase() == Started:
			started = o
		case o.Lost:
			started = cmp.Or(started, o)
		case o.Rotating() != nil: // its hosts are prepared, so an older object that arrives later waits
			waiting = slices.Insert(waiting, 0, o)
		case !o.Phase().Ended():
			waiting = append(waiting, o)
		}
	}
	if name := s.ControlPlane.Annotations[kinds[k].annotation]; started == nil && name != "" {
		started, err = s.withoutRequest(ctx, r, k, name, all)
	}
	return started, waiting, err
}

// withoutRequest returns an operation that has started and whose object was deleted, nil if
// the operation of that name is in another phase.
func (s Subject) withoutRequest(ctx context.Context, r client.Reader, k Kind, name string, all []Request) (*Operation, error) {
	_, ended := k.endingOf(s.ControlPlane, name)
	if ended || slices.ContainsFunc(all, func(q Request) bool { return q.Object.GetName() == name && q.ShowsEnd() && q.shown.Phase == Completed }) {
		return nil, nil //nolint:nilnil // there is no such operation
	}
	o, err := s.State(ctx, r, name, Request{Kind: k})
	if err != nil {
		return nil, err
	}
	if o.Phase() != Started && !o.Lost {
		return nil, nil //nolint:nilnil // there is no such operation
	}
	return o, nil
}

// State returns the state of the operation with a name. q has only a Kind if there is no object.
func (s Subject) State(ctx context.Context, r client.Reader, name string, q Request) (*Operation, error) {
	o := &Operation{Kind: q.Kind, Name: name, Request: q}
	stored, err := o.Kind.Lookup(ctx, r, client.ObjectKey{Namespace: s.ControlPlane.Namespace, Name: name})
	switch {
	case apierrors.IsForbidden(err):
		stored = q.shown // kubectl drover may not read Secrets
	case errors.Is(err, ErrNoRecord) && s.hasLostRotation(o): // as if the Secret were deleted
	case errors.Is(err, ErrNoRecord):
		return o.taken(fmt.Sprintf("Secret %s exists, and is not a valid record of a %s", o.Kind.SecretName(name), kinds[o.Kind].noun)), nil
	case err != nil:
		return nil, err
	}
	o.Stored = stored
	s.resolve(o)
	hasNoRecord := stored == nil && !apierrors.IsForbidden(err)
	o.Lost = o.Phase() == Requested && hasNoRecord && s.hasLostRotation(o)
	return o, nil
}

// resolve sets the phase of an operation from three sources: the record in the Secret, the status of the user's object,
// and the control plane's list of ended operations. If one source shows an end, the operation has ended. For example,
// a restore whose Secret was deleted after its end stays Completed, because the control plane lists it.
func (s Subject) resolve(o *Operation) *Operation {
	q, stored, k := o.Request, o.Stored, kinds[o.Kind]
	listed, isListed := o.Kind.endingOf(s.ControlPlane, o.Name)
	// A record of the first format has no phase before its end, and so reads as Requested. A rotation starts with the
	// write of its record. A restore has started only if the control plane or a Machine names it too.
	showsStart := stored != nil && (stored.Phase == Started || stored.Phase == Requested)
	started := showsStart && (o.Is(Rotations) || s.hasBegun(o))
	hasRecordOfStart := started || (stored != nil && stored.Phase == Started)
	ended := stored != nil && stored.Phase.Ended()
	// A record that is only verified or canceled leaves its name free.
	claimsName := stored != nil && stored.Phase != Verified && stored.Phase != Canceled
	switch {
	case claimsName && stored.Cluster != s.Cluster:
		return o.taken("a " + k.noun + " of Cluster " + stored.Cluster + " has used this name")
	case isListed && q.differs(listed.Source), (started || ended) && q.asksForOtherThan(stored):
		return o.taken(k.otherSource + " has used this name")
	case ended:
		return o.in(stored.Phase, stored)
	case q.ShowsEnd() && !started:
		return o.in(q.shown.Phase, q.shown)
	case q.ShowsEnd():
		o.in(q.shown.Phase, stored).Record.Why = q.shown.Why
		return o
	case isListed && hasRecordOfStart:
		return o.in(listed.Phase, stored)
	case isListed:
		return o.in(listed.Phase, &Record{Source: listed.Source})
	case started:
		return o.in(Started, stored)
	case o.Is(Rotations):
		return s.unstartedRotation(o)
	default:
		return s.unstartedRestore(o)
	}
}

// unstartedRestore is resolve for a restore for which no source shows an end or a complete start.
func (s Subject) unstartedRestore(o *Operation) *Operation {
	q, stored := o.Request, o.Stored
	// If only the record shows the start, and neither the control plane nor a Machine does, the start is repeated with
	// all checks.
	isForThisSource := stored != nil && q.Object != nil && !q.differs(stored.Source)
	interrupted := isForThisSource && stored.Phase == Started
	switch {
	case stored == nil && s.hasBegun(o) && len(s.Machines) > 0:
		return o.in(Refused, &Record{Source: q.Source, Why: fmt.Sprintf(
			"A restore of this name has started before, and its record (Secret %s) no longer exists. To restore again, create an RKE2Restore with another name. "+
				"The bucket may still have the data as the file restore-%s-…", Restores.SecretName(o.Name), o.Name)})
	case interrupted && len(s.Machines.Filter(collections.ActiveMachines)) == 0:
		o.Resumes = true // the copy may be all that is left
		return o.in(Verified, stored)
	case q.owns(stored) && (stored.Phase == Verified || interrupted):
		return o.in(Verified, stored)
	default:
		return o
	}
}

// differs reports whether the object has another source than a known one.
func (r Request) differs(source string) bool {
	return r.Object != nil && source != "" && source != r.Source
}

// owns reports whether a record, which may be nil, was written for this very object.
func (r Request) owns(record *Record) bool {
	return record != nil && r.Object != nil && record.Request == r.Object.GetUID() && !r.differs(record.Source)
}

// asksForOtherThan reports whether the object asks for something else than a record has.
func (r Request) asksForOtherThan(record *Record) bool {
	return r.differs(record.Source) || (record.Source == "" && isOfAnotherTime(r, record))
}

// isOfAnotherTime reports whether a request names a file of another time than the record's. A
// record of the first format has no source.
func isOfAnotherTime(q Request, record *Record) bool {
	name, _ := FileOf(q.Source)
	taken := filename.TakenAt(name)
	return !taken.IsZero() && !record.TakenAt.IsZero() && !taken.Equal(record.TakenAt)
}

// hasBegun reports whether the control plane or a Machine names the operation.
func (s Subject) hasBegun(o *Operation) bool {
	annotation := kinds[o.Kind].annotation
	for _, m := range s.Machines {
		if m.Annotations[annotation] == o.Name {
			return true
		}
	}
	return s.ControlPlane.Annotations[annotation] == o.Name
}

// in sets the Record to a copy of a record in a phase.
func (o *Operation) in(phase Phase, record *Record) *Operation {
	copied := *record
	copied.Kind = o.Kind
	copied.Phase = phase
	o.Record = copied.Replacing(o.Stored)
	return o
}

func (o *Operation) taken(why string) *Operation {
	why = fmt.Sprintf("Nothing is %s: %s. Create an %s with another name", kinds[o.Kind].participle, why, o.Kind)
	o.NameTaken = true
	o.Record = &Record{Kind: o.Kind, Phase: Refused, Why: why}
	return o
}

// Changed reads the object and the record again, and describes the first difference, empty for
// none. The reader must not be cached. newer are the objects that a cache has to catch up with.
func (o *Operation) Changed(ctx context.Context, live client.Reader, namespace string) (changed string, newer []client.Object, err error) {
	if o.Is(Rotations) && o.Stored == nil && !o.Lost {
		// A rotation without a record restricts nothing, so the absence needs a confirmation.
		if record, err := o.Kind.Lookup(ctx, live, client.ObjectKey{Namespace: namespace, Name: o.Name}); err != nil {
			return "", nil, err
		} else if record != nil {
			return fmt.Sprintf("the record of %s %s has changed", o.Kind, o.Name), []client.Object{record.secret}, nil
		}
	}
	var before []client.Object
	if o.Request.Object != nil {
		before = append(before, o.Request.Object)
	}
	if o.Stored != nil && o.Stored.secret != nil {
		before = append(before, o.Stored.secret)
	}
	for _, was := range before {
		now, _ := was.DeepCopyObject().(client.Object)
		err := live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: was.GetName()}, now)
		if apierrors.IsNotFound(err) {
			now.SetDeletionTimestamp(new(metav1.Now()))
		} else if err != nil {
			return "", nil, fmt.Errorf("failed to read %s: %w", was.GetName(), err)
		}
		// A Secret has no generation.
		isSecret := was != o.Request.Object
		if isOtherGeneration(was, now) || (isSecret && now.GetResourceVersion() != was.GetResourceVersion()) {
			return fmt.Sprintf("%s %s or its record has changed", o.Kind, o.Name), []client.Object{now}, nil
		}
	}
	return "", nil, nil
}

// isOtherGeneration reports whether an object was created again, has another spec, or was deleted between two reads.
func isOtherGeneration(was, now client.Object) bool {
	return now.GetUID() != was.GetUID() || now.GetGeneration() != was.GetGeneration() ||
		!now.GetDeletionTimestamp().Equal(was.GetDeletionTimestamp())
}
