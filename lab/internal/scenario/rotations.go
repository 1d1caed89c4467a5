package scenario

import (
	"context"
	"slices"
	"strings"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

var (
	threeServers = Spec{Servers: 3, Workers: 1, MaxSurge: 1}
	// A rotation needs neither a second host nor a mode of changes in place.
	oneServer = Spec{Servers: 1}
)

var (
	rotateCertificates = rotationScenario("rotate-certificates", "Three servers and a worker get new certificates.",
		threeServers, certificates, whileStopped, nil)
	rotateCertificatesSingle = rotationScenario("rotate-certificates-single", "The only server gets new certificates, also by certificatesExpiryDays.",
		oneServer, certificates, whileStopped, (*rotating).renewByExpiry)
	rotateKeys = rotationScenario("rotate-encryption-keys", "Three servers get a new key for Secrets, which stay readable through every server.",
		threeServers, encryptionKeys, afterCall(2), nil)
	rotateKeysSingle = rotationScenario("rotate-encryption-keys-single", "The only server gets a new key for Secrets.",
		oneServer, encryptionKeys, whileReencrypting, nil)
	rotateToken = rotationScenario("rotate-token", "Three servers get a new token, once while a server fails for good.",
		threeServers, joinToken, afterCall(1), func(c *rotating, ctx context.Context) { c.rotateWithFailedServer(ctx, afterCall(1)) })
	rotateTokenSingle = rotationScenario("rotate-token-single", "The only server gets a new token.",
		oneServer, joinToken, afterCall(1), nil)
)

// rotationScenario returns the scenario that all subjects share. more follows the rotations, and may be nil.
func rotationScenario(name, purpose string, s Spec, subject rotationSubject, moment worstMoment, more func(*rotating, context.Context)) Scenario {
	return Scenario{
		Name: name,
		Purpose: purpose + " In a second rotation, Drover is killed after each write and a host loses power. Then a server is " +
			"replaced, and the snapshot from before is restored.",
		setup: Setup{S3: true},
		play: func(ctx context.Context, r *Run) {
			c := r.startRotating(ctx, s, subject)
			c.rotatePlainly(ctx)
			before := c.look(ctx)
			c.rotateRoughly(ctx, moment)
			if more != nil {
				more(c, ctx)
			}
			c.replaceServer(ctx)
			c.checkRotated(ctx, roughRotation+", with a new server,", subject, before)
			c.endRotations(ctx)
			c.restoreFirstSnapshot(ctx)
		},
	}
}

// certificateDays is the life of RKE2's certificates.
const certificateDays = 365

// renewByExpiry makes the certificates of a server due by a user's date, and records that one restart renews them. The date
// stays, and the new certificates expire within the same number of days. Neither must cause another renewal.
func (c *rotating) renewByExpiry(ctx context.Context) {
	before, began := c.look(ctx), time.Now()
	days := func(n any) fields { return fields{"rollout": fields{"before": fields{"certificatesExpiryDays": n}}} }
	c.r.Note("setting certificatesExpiryDays to %d", certificateDays)
	c.PatchPlane(ctx, inPlaceMode(prefer))
	c.PatchPlane(ctx, days(certificateDays))
	server := &must(c.servers(ctx))[0]
	c.annotate(ctx, server, clusterv1.MachineCertificatesExpiryDateAnnotation, began.AddDate(0, 0, certificateDays).UTC().Format(time.RFC3339))
	c.r.waitEvent(ctx, "a restart", timeline.Event{At: began, Kind: timeline.ChangeStep, Object: timeline.StepSwitch})
	end := c.firstEvent(ctx, func(e timeline.Event) bool { return e.At.After(began) && e.Begins(timeline.NoChange) })
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	c.r.Figure(timeline.Took("renewal by certificatesExpiryDays", time.Since(began)))
	c.checkRotated(ctx, "by certificatesExpiryDays", c.subject, before)
	c.checkNoRestart(ctx, "certificatesExpiryDays after the renewal", end.At)
	c.annotate(ctx, server, clusterv1.MachineCertificatesExpiryDateAnnotation, nil)
	c.waitNone(ctx, "the expiry of the new certificates", func(ctx context.Context) []string {
		if !must(c.servers(ctx))[0].Status.CertificatesExpiryDate.AddDate(0, 0, -certificateDays).After(began) {
			return []string{"the Machine shows no later expiry"}
		}
		return nil
	})
	c.checkNothingLeft(ctx)
	c.PatchPlane(ctx, days(nil))
}

var rotateSecretbox = Scenario{
	Name: "rotate-encryption-keys-secretbox",
	Purpose: "Three servers get a new key of the provider secretbox. The rotation states the outage, and waits for consent. " +
		"In a second rotation, Drover is killed after each write. Then a server is replaced.",
	setup: Setup{S3: true},
	play:  playRotateSecretbox,
}

func playRotateSecretbox(ctx context.Context, r *Run) {
	c := r.startRotating(ctx, Spec{Servers: 3, MaxSurge: 1, Encryption: "secretbox"}, encryptionKeys)
	before, began := c.look(ctx), time.Now()
	c.createRotation(ctx, plainRotation)
	waits := c.waitAsksConsent(ctx, plainRotation)
	r.Check("rotation", "states the outage before the start", waits.Reason == "Pending" && strings.Contains(waits.Message, "Secrets"), "%s", waits.Message)
	c.checkNoRestart(ctx, "a rotation without consent", began)
	c.checkReadable(c.endSecrets(), c.Spec.Servers)

	endSecrets := c.followSecrets(ctx)
	c.acceptOutage(ctx, plainRotation)
	c.waitRotated(ctx, plainRotation)
	r.Figure(timeline.Took("rotation", time.Since(began)), timeline.Took("Secrets unreadable through some server", endSecrets().Longest))
	c.checkSecretbox(ctx, plainRotation, before)
	c.checkRestarts(ctx, 1)

	before, began, endSecrets = c.look(ctx), time.Now(), c.followSecrets(ctx)
	c.createRotation(ctx, roughRotation)
	c.waitAsksConsent(ctx, roughRotation)
	require(r.restartManager(ctx, afterEachWrite))
	c.acceptOutage(ctx, roughRotation)
	request, next := c.nextState(began)
	r.killManager(ctx, request, next, func() { c.waitRotated(ctx, roughRotation) })
	c.checkKilled(ctx, 1)
	r.Figure(timeline.Took("Secrets unreadable with kills", endSecrets().Longest))
	c.checkSecretbox(ctx, roughRotation, before)

	c.endSecrets = c.followSecrets(ctx)
	c.replaceServer(ctx)
	c.endRotations(ctx)
}

func (c *rotating) checkSecretbox(ctx context.Context, rotation string, before map[string]string) {
	c.checkWritable(ctx, "after-"+rotation)
	c.checkRotated(ctx, rotation, c.subject, before)
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	c.checkNothingLeft(ctx)
}

// checkWritable records that nothing refuses writes of Secrets any more, and that no policy is left.
func (c *rotating) checkWritable(ctx context.Context, secret string) {
	later := keptSecret()
	later.Name = secret
	c.waitNone(ctx, "a write of a Secret", func(ctx context.Context) []string {
		require(client.IgnoreAlreadyExists(c.Workload.Create(ctx, later)))
		return nil
	})
	policies := &admissionv1.ValidatingAdmissionPolicyList{}
	require(c.Workload.List(ctx, policies))
	c.r.Check("cluster", "no admission policy is left", len(policies.Items) == 0, "%d policies", len(policies.Items))
}

var rotateTokenAdopted = Scenario{
	Name: "rotate-token-adopted",
	Purpose: "A cluster of CAPRKE2, whose worker has the token of the servers, gets a new token. The worker survives a reboot, " +
		"and a new worker and a new server join.",
	setup: Setup{ProviderLater: true},
	play:  playRotateTokenAdopted,
}

func playRotateTokenAdopted(ctx context.Context, r *Run) {
	adopted := r.seed(ctx, Spec{Name: "adopted", Servers: 1, Workers: 1, Version: versionOld, MaxSurge: 1, DrainSeconds: 60})
	require(r.Lab.StartProvider(ctx, control.StartRequest{}), "start the provider under test")
	adopted.waitNone(ctx, "the adoption", func(ctx context.Context) []string { return must(adopted.adoptionFaults(ctx)) })
	adopted.waitNodesSettled(ctx)
	adopted.coverServers(ctx)
	pods := adopted.runWorkerPods(ctx)
	adopted.startClients(ctx)
	c := adopted.watchRotations(ctx, joinToken)
	before, worker := c.look(ctx), c.workers(ctx)[0]
	shared := strings.Contains(must(r.script(ctx, worker.Spec.InfrastructureRef.Name, "cat /etc/rancher/rke2/config.yaml")), before["password"])
	r.Check(worker.Name, "has the token of the servers at first", shared, "%t", shared)
	c.rotatePlainly(ctx)
	c.checkWorkerPods(ctx, pods)
	restarted := slices.ContainsFunc(r.Log.Events(), func(e timeline.Event) bool { return e.Kind == timeline.ProgramDown && e.Machine == worker.Name })
	r.Check(worker.Name, "has restarted", restarted, "%t", restarted)

	r.Note("rebooting the worker, and adding a worker")
	c.disturb(ctx, &worker, control.Kill)
	c.Spec.Workers++
	patch(ctx, r.Management, object(machineDeploymentKind, c.Spec.Name+"-workers", nil), fields{"spec": fields{"replicas": c.Spec.Workers}})
	c.bootAgain(ctx, &worker, "rke2-agent", "after the rotation")
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	c.replaceServer(ctx)
	c.checkRotated(ctx, plainRotation+", with a new server,", c.subject, before)
	c.endRotations(ctx)
}
