package rotation

import (
	"context"
	"slices"
	"strings"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/harness/rotations"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

var (
	threeServers = harness.Spec{Servers: 3, Workers: 1, MaxSurge: 1}
	// A rotation needs neither a second host nor a mode of changes in place.
	oneServer = harness.Spec{Servers: 1}
)

var (
	// Certificates is the scenario rotate-certificates.
	Certificates = rotationScenario("rotate-certificates", "Three servers and a worker get new certificates.",
		threeServers, rotations.Certificates, whileStopped, nil)
	// CertificatesSingle is the scenario rotate-certificates-single.
	CertificatesSingle = rotationScenario("rotate-certificates-single",
		"The only server gets new certificates, also by certificatesExpiryDays with a power loss just after the new keys.",
		oneServer, rotations.Certificates, whileStopped, (*rotating).renewByExpiry)
	// Keys is the scenario rotate-encryption-keys.
	Keys = rotationScenario("rotate-encryption-keys", "Three servers get a new key for Secrets, which stay readable through every server.",
		threeServers, rotations.EncryptionKeys, afterCall(2), nil)
	// KeysSingle is the scenario rotate-encryption-keys-single.
	KeysSingle = rotationScenario("rotate-encryption-keys-single", "The only server gets a new key for Secrets.",
		oneServer, rotations.EncryptionKeys, whileReencrypting, nil)
	// Token is the scenario rotate-token.
	Token = rotationScenario("rotate-token", "Three servers get a new token, once while a server fails permanently.",
		threeServers, rotations.JoinToken, afterCall(1), func(c *rotating, ctx context.Context) { c.rotateWithFailedServer(ctx, afterCall(1)) })
	// TokenSingle is the scenario rotate-token-single.
	TokenSingle = rotationScenario("rotate-token-single", "The only server gets a new token.",
		oneServer, rotations.JoinToken, afterCall(1), nil)
)

// rotationScenario returns the scenario that all subjects share. more follows the rotations, and may be nil.
func rotationScenario(name, purpose string, s harness.Spec, subject rotations.Subject, moment worstMoment, more func(*rotating, context.Context)) harness.Scenario {
	return harness.Scenario{
		Name: name,
		Purpose: purpose + " In a second rotation, Drover is killed after each write and a host loses power. Then a server is " +
			"replaced, and the snapshot from before is restored.",
		Setup:  harness.Setup{S3: true, PowerLosses: true},
		Plugin: true,
		Play: func(ctx context.Context, r *harness.Run) {
			c := startRotating(ctx, r, s, subject)
			c.rotatePlainly(ctx)
			before := c.look(ctx)
			c.rotateRoughly(ctx, moment)
			if more != nil {
				more(c, ctx)
			}
			c.replaceServer(ctx)
			rotations.CheckRotated(ctx, c.Cluster, roughRotation+", with a new server,", subject, before)
			c.endRotations(ctx)
			c.restoreFirstSnapshot(ctx)
		},
	}
}

// certificateDays is the life of RKE2's certificates.
const certificateDays = 365

// renewByExpiry makes the certificates of a server due by a user's date, and records that one restart renews them. The date
// stays, and the new certificates expire within the same number of days. Neither must cause another renewal. The
// power fails when RKE2 has written the new keys.
func (c *rotating) renewByExpiry(ctx context.Context) {
	before, began := c.look(ctx), time.Now()
	days := func(n any) harness.Fields {
		return harness.Fields{"rollout": harness.Fields{"before": harness.Fields{"certificatesExpiryDays": n}}}
	}
	c.Run.Note("setting certificatesExpiryDays to %d", certificateDays)
	c.PatchPlane(ctx, changes.InPlaceMode(changes.Prefer))
	c.PatchPlane(ctx, days(certificateDays))
	server := &harness.Must(c.Servers(ctx))[0]
	afterNewKeys := c.watchKeys(ctx, server)
	c.Annotate(ctx, server, clusterv1.MachineCertificatesExpiryDateAnnotation, began.AddDate(0, 0, certificateDays).UTC().Format(time.RFC3339))
	c.Run.WaitEvent(ctx, "a restart", timeline.Event{At: began, Kind: timeline.ChangeStep, Object: timeline.StepSwitch})
	afterNewKeys()
	c.losePower(ctx, server, "after RKE2 has written new keys")
	end := c.firstEvent(ctx, func(e timeline.Event) bool { return e.At.After(began) && e.Begins(timeline.NoChange) })
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	c.Run.Figure(timeline.Took("renewal by certificatesExpiryDays", time.Since(began)))
	rotations.CheckRotated(ctx, c.Cluster, "by certificatesExpiryDays", c.subject, before)
	c.checkNoRestart(ctx, "certificatesExpiryDays after the renewal", end.At)
	c.Annotate(ctx, server, clusterv1.MachineCertificatesExpiryDateAnnotation, nil)
	c.WaitNone(ctx, "the expiry of the new certificates", func(ctx context.Context) []string {
		if !harness.Must(c.Servers(ctx))[0].Status.CertificatesExpiryDate.AddDate(0, 0, -certificateDays).After(began) {
			return []string{"the Machine shows no later expiry"}
		}
		return nil
	})
	c.CheckNothingLeft(ctx)
	c.PatchPlane(ctx, days(nil))
}

// Secretbox is the scenario rotate-encryption-keys-secretbox.
var Secretbox = harness.Scenario{
	Name: "rotate-encryption-keys-secretbox",
	Purpose: "Three servers get a new key of the provider secretbox. The rotation states the outage, and waits for a confirmation. In " +
		"a second rotation, Drover is killed after each write. Then a server is replaced.",
	Setup: harness.Setup{S3: true},
	// Each API server restarts under a running RKE2, which exits if that takes longer than its Lease.
	Large: true,
	Play:  playRotateSecretbox,
}

func playRotateSecretbox(ctx context.Context, r *harness.Run) {
	c := startRotating(ctx, r, harness.Spec{Servers: 3, MaxSurge: 1, Encryption: "secretbox"}, rotations.EncryptionKeys)
	before, began := c.look(ctx), time.Now()
	c.createRotation(ctx, plainRotation)
	waits := c.waitAsksConfirmation(ctx, plainRotation)
	r.Check("rotation", "states the outage before the start", waits.Reason == "Pending" && strings.Contains(waits.Message, "Secrets"), "%s", waits.Message)
	c.checkNoRestart(ctx, "a rotation without confirmation", began)
	rotations.CheckReadable(c.Cluster, c.endSecrets(), c.Spec.Servers)

	endSecrets := rotations.FollowSecrets(ctx, c.Cluster)
	c.acceptOutage(ctx, plainRotation)
	c.waitRotated(ctx, plainRotation)
	r.Figure(timeline.Took("rotation", time.Since(began)), timeline.Took("Secrets unreadable through some server", endSecrets().Longest))
	c.checkSecretbox(ctx, plainRotation, before)
	c.CheckRestarts(ctx, 1)

	before, began, endSecrets = c.look(ctx), time.Now(), rotations.FollowSecrets(ctx, c.Cluster)
	c.createRotation(ctx, roughRotation)
	c.waitAsksConfirmation(ctx, roughRotation)
	harness.Require(r.RestartManager(ctx, afterEachWrite))
	c.acceptOutage(ctx, roughRotation)
	request, next := c.nextState(began)
	r.KillManager(ctx, request, next, func() { c.waitRotated(ctx, roughRotation) })
	c.checkKilled(ctx, 1)
	r.Figure(timeline.Took("Secrets unreadable with kills", endSecrets().Longest))
	c.checkSecretbox(ctx, roughRotation, before)

	c.endSecrets = rotations.FollowSecrets(ctx, c.Cluster)
	c.replaceServer(ctx)
	c.endRotations(ctx)
}

func (c *rotating) checkSecretbox(ctx context.Context, rotation string, before map[string]string) {
	c.checkWritable(ctx, "after-"+rotation)
	rotations.CheckRotated(ctx, c.Cluster, rotation, c.subject, before)
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	c.CheckNothingLeft(ctx)
}

// checkWritable records that nothing refuses writes of Secrets any more, and that no policy is left.
func (c *rotating) checkWritable(ctx context.Context, secret string) {
	later := rotations.KeptSecret()
	later.Name = secret
	c.WaitNone(ctx, "a write of a Secret", func(ctx context.Context) []string {
		harness.Require(client.IgnoreAlreadyExists(c.Workload.Create(ctx, later)))
		return nil
	})
	policies := &admissionv1.ValidatingAdmissionPolicyList{}
	harness.Require(c.Workload.List(ctx, policies))
	c.Run.Check("cluster", "no admission policy is left", len(policies.Items) == 0, "%d policies", len(policies.Items))
}

// TokenAdopted is the scenario rotate-token-adopted.
var TokenAdopted = harness.Scenario{
	Name: "rotate-token-adopted",
	Purpose: "A cluster of CAPRKE2, whose worker has the token of the servers, gets a new token. The worker survives a reboot, " +
		"and a new worker and a new server join.",
	Setup:  harness.Setup{ProviderLater: true, PowerLosses: true},
	Plugin: true,
	Play:   playRotateTokenAdopted,
}

func playRotateTokenAdopted(ctx context.Context, r *harness.Run) {
	adopted := r.Seed(ctx, harness.Spec{Name: "adopted", Servers: 1, Workers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60})
	harness.Require(r.Lab.StartProvider(ctx, control.StartRequest{}), "start the provider under test")
	adopted.WaitNone(ctx, "the adoption", func(ctx context.Context) []string { return harness.Must(adopted.AdoptionFaults(ctx)) })
	adopted.WaitNodesSettled(ctx)
	adopted.CoverServers(ctx)
	pods := adopted.RunWorkerPods(ctx)
	adopted.StartClients(ctx)
	c := watchRotations(ctx, adopted, rotations.JoinToken)
	before, worker := c.look(ctx), c.Workers(ctx)[0]
	shared := strings.Contains(harness.Must(r.Script(ctx, worker.Spec.InfrastructureRef.Name, "cat /etc/rancher/rke2/config.yaml")), before["password"])
	r.Check(worker.Name, "has the token of the servers at first", shared, "%t", shared)
	c.rotatePlainly(ctx)
	c.CheckWorkerPods(ctx, pods)
	restarted := slices.ContainsFunc(r.Log.Events(), func(e timeline.Event) bool { return e.Kind == timeline.ProgramDown && e.Machine == worker.Name })
	r.Check(worker.Name, "has restarted", restarted, "%t", restarted)

	r.Note("rebooting the worker, and adding a worker")
	c.Disturb(ctx, &worker, control.Kill)
	c.Spec.Workers++
	harness.Patch(ctx, r.Management, harness.Object(harness.MachineDeploymentKind, c.Spec.Name+"-workers", nil),
		harness.Fields{"spec": harness.Fields{"replicas": c.Spec.Workers}})
	c.bootAgain(ctx, &worker, "rke2-agent", "after the rotation")
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	c.replaceServer(ctx)
	rotations.CheckRotated(ctx, c.Cluster, plainRotation+", with a new server,", c.subject, before)
	c.endRotations(ctx)
}
