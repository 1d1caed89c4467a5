package controlplane

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/utils/ptr"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/findingtest"
)

func strategyOf(surge int32) *controlplanev1.RolloutStrategy {
	return &controlplanev1.RolloutStrategy{RollingUpdate: &controlplanev1.RollingUpdate{MaxSurge: ptr.To(intstr.FromInt32(surge))}}
}

// site sets the number of servers and the mode, and changes the rollout.
func site(servers int32, mode controlplanev1.InPlaceMode, change func(*controlplanev1.RolloutSpec)) func(*controlPlane) {
	return func(cp *controlPlane) {
		cp.Spec.Replicas, cp.Spec.Rollout.InPlace.Mode = &servers, mode
		change(&cp.Spec.Rollout)
	}
}

func snapshotBefore(r *controlplanev1.RolloutSpec) {
	r.SnapshotBefore = controlplanev1.SnapshotBeforeRollout
}
func rollsBack(r *controlplanev1.RolloutSpec) { r.InPlace.RestoreOnFailure = true }
func reboots(r *controlplanev1.RolloutSpec)   { r.RebootAfter.Time = time.Unix(1800000000, 0) }

// Both names of a setting are accepted. Different values are refused, because the meaning is unknown.
func TestTwoShapesOfASetting(t *testing.T) {
	remediation := func(old controlplanev1.RemediationStrategy, given controlplanev1.RemediationSpec) func(*controlPlane) {
		return func(cp *controlPlane) { cp.Spec.RemediationStrategy, cp.Spec.Remediation = &old, given }
	}
	rollout := func(old, given *controlplanev1.RolloutStrategy) func(*controlPlane) {
		return func(cp *controlPlane) { cp.Spec.RolloutStrategy, cp.Spec.Rollout.Strategy = old, given }
	}
	restarted := func(at string) func(*controlPlane) {
		return func(cp *controlPlane) {
			cp.Annotations = map[string]string{controlplanev1.RestartedAtAnnotation: at}
		}
	}
	passed := func(revision string) func(*controlPlane) {
		return func(cp *controlPlane) {
			cp.Annotations = map[string]string{controlplanev1.PassWaveAnnotation: revision}
		}
	}
	for name, c := range map[string]struct {
		change func(*controlPlane)
		want   want
	}{
		"strategy in the field's shape": {change: rollout(nil, strategyOf(0))},
		"the type of the other":         {change: rollout(&controlplanev1.RolloutStrategy{Type: "RollingUpdate"}, strategyOf(0))},
		"the same twice":                {change: rollout(strategyOf(0), strategyOf(0))},
		"two surges": {change: rollout(strategyOf(1), strategyOf(0)), want: want{Errors: []string{
			`spec.rollout.strategy.rollingUpdate.maxSurge: Invalid value: "0": spec.rolloutStrategy.rollingUpdate.maxSurge contains 1 for the same setting: remove one of the two fields`}}},
		"the only server in place": {change: func(cp *controlplanev1.RKE2ControlPlane) {
			replicas(1)(cp)
			rollout(nil, strategyOf(0))(cp)
			cp.Spec.Rollout.InPlace.Mode = controlplanev1.InPlacePrefer
		}},
		"two servers in place": {change: func(cp *controlplanev1.RKE2ControlPlane) {
			replicas(2)(cp)
			cp.Spec.Rollout.InPlace.Mode = controlplanev1.InPlaceRequire
		}, want: want{Warnings: []string{"spec.replicas: 2 servers", "spec.rollout.inPlace.mode: no server is changed in place"}}},
		"surge 2":     {change: rollout(nil, strategyOf(2)), want: want{Warnings: []string{"spec.rollout.strategy.rollingUpdate.maxSurge: 2 is treated as"}}},
		"another way": {change: rollout(nil, &controlplanev1.RolloutStrategy{Type: "OnDelete"}), want: want{Warnings: []string{`spec.rollout.strategy.type: "OnDelete" is unknown, so`}}},
		"surge 0 with 1 server": {change: func(cp *controlPlane) { rollout(nil, strategyOf(0))(cp); replicas(1)(cp) }, want: want{Warnings: []string{
			"spec.rollout.strategy.rollingUpdate.maxSurge: a rollout never replaces the only"}}},

		"remediation in the field's shape": {change: remediation(controlplanev1.RemediationStrategy{}, controlplanev1.RemediationSpec{
			MaxRetry: ptr.To[int32](1), RetryPeriodSeconds: ptr.To[int32](60), MinHealthyPeriodSeconds: ptr.To[int32](60)})},
		"remediation, the same twice": {change: remediation(controlplanev1.RemediationStrategy{
			MaxRetry: ptr.To[int32](1), RetryPeriod: metav1.Duration{Duration: time.Minute}, MinHealthyPeriod: &metav1.Duration{Duration: time.Minute},
		}, controlplanev1.RemediationSpec{MaxRetry: ptr.To[int32](1), RetryPeriodSeconds: ptr.To[int32](60), MinHealthyPeriodSeconds: ptr.To[int32](60)})},
		"remediation, all different": {change: remediation(controlplanev1.RemediationStrategy{
			MaxRetry: ptr.To[int32](1), RetryPeriod: metav1.Duration{Duration: time.Minute}, MinHealthyPeriod: &metav1.Duration{Duration: time.Minute},
		}, controlplanev1.RemediationSpec{MaxRetry: ptr.To[int32](2), RetryPeriodSeconds: ptr.To[int32](0), MinHealthyPeriodSeconds: ptr.To[int32](61)}),
			want: want{Errors: []string{
				"spec.remediation.maxRetry: Invalid value: 2: spec.remediationStrategy.maxRetry contains",
				"spec.remediation.retryPeriodSeconds: Invalid value: 0: spec.remediationStrategy.retryPeriod contains 1m0s",
				"spec.remediation.minHealthyPeriodSeconds: Invalid value: 61: spec.remediationStrategy.minHealthyPeriod contains 1m0s",
			}}},

		"certificates, a month": {change: func(cp *controlPlane) { cp.Spec.Rollout.Before.CertificatesExpiryDays = ptr.To[int32](30) }},
		"certificates, a year": {change: func(cp *controlPlane) { cp.Spec.Rollout.Before.CertificatesExpiryDays = ptr.To[int32](365) },
			want: want{Warnings: []string{"spec.rollout.before.certificatesExpiryDays: RKE2's certificates are valid for 365 days, so Drover can act only"}}},
		"snapshot without a bucket": {change: func(cp *controlPlane) { cp.Spec.Rollout.SnapshotBefore = controlplanev1.SnapshotBeforeRollout },
			want: want{Errors: []string{"spec.serverConfig.etcd.backupConfig.s3: Required value: a snapshot before a rollout needs a bucket, " +
				"unless a single server is changed in place: set the bucket, or remove spec.rollout.snapshotBefore"}}},
		"snapshot on the host": {change: site(1, controlplanev1.InPlacePrefer, snapshotBefore)},
		"snapshot on a host that is replaced": {change: site(1, "", snapshotBefore),
			want: want{Errors: []string{"spec.serverConfig.etcd.backupConfig.s3: Required value"}}},
		"snapshot on one of three hosts": {change: site(3, controlplanev1.InPlacePrefer, snapshotBefore),
			want: want{Errors: []string{"spec.serverConfig.etcd.backupConfig.s3: Required value"}}},
		"rollback of the only server": {change: site(1, controlplanev1.InPlaceRequire, rollsBack)},
		"rollback of three servers": {change: site(3, controlplanev1.InPlaceRequire, rollsBack),
			want: want{Warnings: []string{"spec.rollout.inPlace.restoreOnFailure: has no effect"}}},
		"rollback without changes in place": {change: site(1, "", rollsBack),
			want: want{Warnings: []string{"spec.rollout.inPlace.restoreOnFailure: has no effect"}}},
		"reboot of three servers": {change: site(3, "", reboots)},
		"reboot of two servers": {change: site(2, "", reboots),
			want: want{Warnings: []string{"spec.replicas: 2 servers", "spec.rollout.rebootAfter: no host reboots"}}},
		"snapshot with a bucket": {change: func(cp *controlPlane) {
			cp.Spec.Rollout.SnapshotBefore = controlplanev1.SnapshotBeforeRollout
			cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{Endpoint: "s3.example.com", EnforceSSLVerify: ptr.To(true)}
		}},
		"bucket with a URL": {change: func(cp *controlPlane) {
			cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{Endpoint: "https://s3.example.com", EnforceSSLVerify: ptr.To(true)}
		}, want: want{Errors: []string{`spec.serverConfig.etcd.backupConfig.s3.endpoint: Invalid value: "https://s3.example.com" is not a host`}}},
		"pass":       {change: passed("3")},
		"no pass":    {change: passed("true"), want: want{Warnings: []string{`metadata.annotations[` + controlplanev1.PassWaveAnnotation + `]: "true" is not a revision, so later waves still wait`}}},
		"restart":    {change: restarted("2026-03-09T09:00:00Z")},
		"no restart": {change: restarted("now"), want: want{Warnings: []string{`metadata.annotations[cluster.x-k8s.io/restartedAt]: "now" is not a valid time, so no server is`}}},
	} {
		t.Run(name, func(t *testing.T) { findingtest.Check(t, Validate(nil, valid(c.change), nil), c.want) })
	}
}

func TestMirrorThatReplacesNoServerGivesAWarning(t *testing.T) {
	type mirrors = map[string]bootstrapv1.Mirror
	empty, full := mirrors{"docker.io": {}}, mirrors{"docker.io": {Endpoint: []string{"https://mirror.example.org"}}}
	for name, c := range map[string]struct {
		was, is mirrors
		warned  bool
	}{
		"added": {nil, empty, true}, "removed": {empty, nil, true},
		"unchanged": {empty, empty, false}, "with an endpoint": {nil, full, false}, "emptied": {full, empty, false},
	} {
		stored, object := &controlPlane{}, &controlPlane{}
		stored.Spec.PrivateRegistriesConfig.Mirrors, object.Spec.PrivateRegistriesConfig.Mirrors = c.was, c.is
		warnings := strings.Join(Validate(stored, object, nil).Warnings, "\n")
		if strings.Contains(warnings, "mirrors[docker.io]: adding or removing a mirror") != c.warned {
			t.Errorf("%s: %s", name, warnings)
		}
	}
}

func TestAStoredBucketWithAURLHoldsNoUpgrade(t *testing.T) {
	stored := valid(func(cp *controlPlane) {
		cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{Endpoint: "https://s3.example.com/", EnforceSSLVerify: ptr.To(true)}
	})
	changed := stored.DeepCopy()
	changed.Spec.PreRKE2Commands = []string{"true"}
	findingtest.Check(t, Validate(stored, changed, nil), want{Warnings: []string{"accepted because the stored object has the same error: spec.serverConfig"}})
}
