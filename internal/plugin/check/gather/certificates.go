package gather

import (
	"context"
	"errors"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/cert"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/input/text"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/fleet"
)

// expiries returns the dates that the manager has recorded for servers and workers, and those of the CAs.
func (r *reader) expiries(ctx context.Context) []check.Expiry {
	var out []check.Expiry
	for _, name := range r.scope.Names() {
		m := r.scope.Machines[name]
		if !m.DeletionTimestamp.IsZero() {
			continue
		}
		at, recorded := desired.CertificatesExpiry(m, r.scope.Configs[name])
		if !recorded {
			at = m.Status.CertificatesExpiryDate.Time // the user may lack the permission for the RKE2Config
		}
		expiry := check.Expiry{Subject: "the certificate of Machine " + name, Machine: name, At: fact(at, nil)}
		if at.IsZero() {
			expiry.At = fact(at, errors.New("the manager has not recorded a date"))
		}
		out = append(out, expiry)
	}
	out = append(out, r.workerExpiries(ctx)...)
	withoutEtcd := r.observation.ControlPlane.Datastore != model.Embedded
	for _, purpose := range secrets.Purposes(withoutEtcd) {
		name := secrets.CAName(r.Key.Name, purpose)
		out = append(out, check.Expiry{Subject: "the CA in Secret " + name, CA: true, At: fact(r.caExpiry(ctx, name))})
	}
	return out
}

// workerExpiries returns the first date of a worker, and one entry for all workers without a date.
func (r *reader) workerExpiries(ctx context.Context) []check.Expiry {
	machines, err := r.scope.AllMachines(ctx, r.Client)
	if err != nil {
		return []check.Expiry{{Subject: "the certificates of the workers", Worker: true, At: fact(time.Time{}, err)}}
	}
	workers := desired.WorkerCertificates(machines)
	if workers == nil {
		return nil
	}
	var out []check.Expiry
	if workers.Machine != "" {
		out = append(out, check.Expiry{
			Subject: "the certificate of worker " + workers.Machine, At: fact(workers.ExpireAt.Time, nil),
			Worker: true, RenewalLacks: fleet.MissingForWorkerRenewal(r.stored),
		})
	}
	if workers.Unknown > 0 {
		out = append(out, check.Expiry{
			Subject: "the certificate of " + fleet.UnknownWorkers(workers), Worker: true,
			At: fact(time.Time{}, errors.New("the manager has not recorded a date")),
		})
	}
	return out
}

// caExpiry does not use secrets.LookupCA, which returns no CA that has expired.
func (r *reader) caExpiry(ctx context.Context, name string) (time.Time, error) {
	secret := &corev1.Secret{}
	if err := r.Client.Get(ctx, client.ObjectKey{Namespace: r.Key.Namespace, Name: name}, secret); err != nil {
		return time.Time{}, err
	}
	// The errors of the parsers are omitted, because they can quote the content.
	invalid := errors.New("the Secret has no certificate with its key in PEM format")
	document, _, err := text.KeyPair(secrets.CertKey, secret.Data[secrets.CertKey], secrets.PrivateKeyKey, secret.Data[secrets.PrivateKeyKey])
	if err != nil {
		return time.Time{}, invalid
	}
	chain, err := cert.ParseCertsPEM(document)
	if err != nil {
		return time.Time{}, invalid
	}
	return chain[0].NotAfter, nil
}
