package operation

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
	"github.com/drover-project/drover/internal/backup/filename"
)

// Operation is the state of one operation.
type Operation struct {
	Name string
	// Request has no Object if the object was deleted after the start.
	Request Request
	// Record is nil in the phase Requested. Its Phase is the phase of the operation, which
	// can be ahead of or behind the Secret.
	Record *Record
	// Stored is what the Secret contains, which may belong to a former request. Nil for none.
	Stored *Record
	// NameTaken is true for a request that is refused because of its name. The record and the
	// entry of the control plane belong to another operation.
	NameTaken bool
	// Resumes is true if the control plane has lost the annotation of the start, and all servers
	// are already being deleted. The consent in the record still counts.
	Resumes bool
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

// Subject contains the objects of a cluster that show which operations have started.
type Subject struct {
	// Cluster is the name of the Cluster.
	Cluster      string
	ControlPlane *controlplanev1.RKE2ControlPlane
	Machines     collections.Machines
}

// Find returns the operation in the slot of a cluster, nil for none. That is the oldest
// request, unless an operation has started. A started operation gives way only to a verified
// restore. The reader cached lists the requests, and the reader r reads the records.
func (s Subject) Find(ctx context.Context, r, cached client.Reader) (*Operation, error) {
	all, err := requests(ctx, cached, client.ObjectKey{Namespace: s.ControlPlane.Namespace, Name: s.Cluster})
	if err != nil {
		return nil, err
	}
	var started *Operation
	var waiting []*Operation
	for _, q := range all {
		if q.ShowsEnd() {
			continue
		}
		o, err := s.State(ctx, r, q.Object.GetName(), q)
		switch {
		case err != nil:
			return nil, err
		case o.Phase() == Started:
			started = o
		case !o.Phase().Ended():
			waiting = append(waiting, o)
		}
	}
	if name := s.ControlPlane.Annotations[restores.annotation]; started == nil && name != "" {
		o, err := s.withoutRequest(ctx, r, name, all)
		if err != nil {
			return nil, err
		}
		started = o
	}
	if started == nil {
		return cmp.Or(waiting...), nil
	}
	if i := slices.IndexFunc(waiting, func(o *Operation) bool { return o.Phase() == Verified }); i >= 0 {
		waiting[i].Supersedes = started
		return waiting[i], nil
	}
	return started, nil
}

// withoutRequest returns an operation that has started and whose object was deleted, nil if
// the operation of that name is in another phase.
func (s Subject) withoutRequest(ctx context.Context, r client.Reader, name string, all []Request) (*Operation, error) {
	_, ended := endingOf(s.ControlPlane, name)
	if ended || slices.ContainsFunc(all, func(q Request) bool { return q.Object.GetName() == name && q.ShowsEnd() && q.shown.Phase == Completed }) {
		return nil, nil //nolint:nilnil // there is no such operation
	}
	o, err := s.State(ctx, r, name, Request{})
	if err != nil || o.Phase() != Started {
		return nil, err
	}
	return o, nil
}

// State returns the state of the operation with a name. q is empty if there is no object.
func (s Subject) State(ctx context.Context, r client.Reader, name string, q Request) (*Operation, error) {
	o := &Operation{Name: name, Request: q}
	stored, err := Lookup(ctx, r, client.ObjectKey{Namespace: s.ControlPlane.Namespace, Name: name})
	switch {
	case apierrors.IsForbidden(err):
		stored = q.shown // kubectl drover may not read Secrets
	case errors.Is(err, ErrNoRecord):
		return o.taken(fmt.Sprintf("Secret %s exists, and is not a valid record of a restore", SecretName(name))), nil
	case err != nil:
		return nil, err
	}
	o.Stored = stored
	return s.resolve(o), nil
}

// resolve combines all witnesses of an operation. If one witness knows of an end, the
// operation has ended.
func (s Subject) resolve(o *Operation) *Operation {
	q, stored, begun := o.Request, o.Stored, s.hasBegun(o.Name)
	listed, isListed := endingOf(s.ControlPlane, o.Name)
	// A record of the first format has no phase before its end.
	started := stored != nil && (stored.Phase == Started || stored.Phase == Requested) && begun
	binding := started || stored != nil && stored.Phase.Ended()
	differs := func(source string) bool { return q.Object != nil && source != "" && source != q.Source }
	// A start that nothing else shows is repeated, with all checks.
	interrupted := stored != nil && stored.Phase == Started && q.Object != nil && !differs(stored.Source)
	switch {
	case stored != nil && stored.Cluster != s.Cluster && stored.Phase != Verified && stored.Phase != Canceled:
		return o.taken("a restore of Cluster " + stored.Cluster + " has used this name")
	case isListed && differs(listed.Source), binding && (differs(stored.Source) || stored.Source == "" && isOfAnotherTime(q, stored)):
		return o.taken("a restore of other data has used this name")
	case stored != nil && stored.Phase.Ended():
		return o.in(stored.Phase, stored)
	case q.ShowsEnd() && !started:
		return o.in(q.shown.Phase, q.shown)
	case q.ShowsEnd():
		o.in(q.shown.Phase, stored).Record.Why = q.shown.Why
		return o
	case isListed && (started || stored != nil && stored.Phase == Started):
		return o.in(listed.Phase, stored)
	case isListed:
		return o.in(listed.Phase, &Record{Source: listed.Source})
	case started:
		return o.in(Started, stored)
	case stored == nil && begun && len(s.Machines) > 0:
		return o.in(Refused, &Record{Source: q.Source, Why: fmt.Sprintf(
			"A restore of this name has started before, and its record (Secret %s) no longer exists. To restore again, create an RKE2Restore with another name. "+
				"The bucket may still have the data as the file restore-%s-…", SecretName(o.Name), o.Name)})
	case interrupted && len(s.Machines.Filter(collections.ActiveMachines)) == 0:
		o.Resumes = true // the copy may be all that is left
		return o.in(Verified, stored)
	case stored != nil && (stored.Phase == Verified || interrupted) && q.Object != nil && stored.Request == q.Object.GetUID() && !differs(stored.Source):
		return o.in(Verified, stored)
	default:
		return o
	}
}

// isOfAnotherTime reports whether a request names a file of another time than the record's. A
// record of the first format has no source.
func isOfAnotherTime(q Request, record *Record) bool {
	name, _ := FileOf(q.Source)
	taken := filename.TakenAt(name)
	return !taken.IsZero() && !record.TakenAt.IsZero() && !taken.Equal(record.TakenAt)
}

// hasBegun reports whether the control plane or a Machine names the operation.
func (s Subject) hasBegun(name string) bool {
	for _, m := range s.Machines {
		if m.Annotations[restores.annotation] == name {
			return true
		}
	}
	return s.ControlPlane.Annotations[restores.annotation] == name
}

// in sets the Record to a copy of a record in a phase.
func (o *Operation) in(phase Phase, record *Record) *Operation {
	copied := *record
	copied.Phase = phase
	o.Record = copied.Replacing(o.Stored)
	return o
}

func (o *Operation) taken(why string) *Operation {
	o.NameTaken, o.Record = true, &Record{Phase: Refused, Why: "Nothing is restored: " + why + ". Create an RKE2Restore with another name"}
	return o
}

// Changed reads the object and the record again, and describes the first difference, empty for
// none. The reader must not be cached. newer are the objects that a cache has to catch up with.
func (o *Operation) Changed(ctx context.Context, live client.Reader, namespace string) (changed string, newer []client.Object, err error) {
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
		if now.GetUID() != was.GetUID() || now.GetGeneration() != was.GetGeneration() || !now.GetDeletionTimestamp().Equal(was.GetDeletionTimestamp()) ||
			was != o.Request.Object && now.GetResourceVersion() != was.GetResourceVersion() {
			return fmt.Sprintf("%s %s or its record has changed", restores.name, o.Name), []client.Object{now}, nil
		}
	}
	return "", nil, nil
}
