package controlplane

import (
	"fmt"
	"maps"
	slashpath "path"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/validation/field"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/window"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// certificateDays is the validity of RKE2's certificates. A replacement right
// after the creation of a server has no benefit.
const certificateDays = 365

// rolling validates rolloutStrategy and rollout.strategy, which must not
// contradict each other.
func (s *settings) rolling(l *finding.List, path *field.Path) {
	old, given := path.Child("rolloutStrategy"), path.Child("rollout", "strategy")
	strategy(l, old, s.rolloutStrategy)
	strategy(l, given, s.rollout.Strategy)
	if a, b := maxSurge(s.rolloutStrategy), maxSurge(s.rollout.Strategy); a != nil && b != nil && *a != *b {
		l.Refuse(field.Invalid(maxSurgePath(given), b.String(), differs(maxSurgePath(old), a.String())))
	}
	if days := s.rollout.Before.CertificatesExpiryDays; days != nil && *days >= certificateDays {
		l.Warn(path.Child("rollout", "before", "certificatesExpiryDays"), "RKE2's certificates are valid for %d days, "+
			"so Drover can act only at or shortly before the expiry: use a smaller number", certificateDays)
	}
	_, errs := window.Parse(path.Child("rollout", "windows"), s.rollout.Windows)
	for _, err := range errs {
		l.Refuse(err)
	}
	for i, check := range s.rollout.HealthChecks {
		healthCheck(l, path.Child("rollout", "healthChecks").Index(i), check)
	}
	for i, pattern := range s.rollout.InPlace.ExtraPaths {
		if !isPathPattern(pattern) {
			l.Refuse(field.Invalid(path.Child("rollout", "inPlace", "extraPaths").Index(i), pattern,
				"use an absolute path below /, such as /etc/site or /opt/*/settings.json, and one item for each path"))
		}
	}
	if order := s.rollout.Order; order != nil && order.Type == intstr.String && order.StrVal != controlplanev1.RolloutOrderUnlimited {
		l.Refuse(field.Invalid(path.Child("rollout", "order"), order.StrVal, "use a 32-bit integer without quotes, or "+controlplanev1.RolloutOrderUnlimited))
	}
	if s.rollout.SnapshotBefore != "" {
		s.snapshots(l, path)
	}
	canRollBack := !s.hasSeveralServers && s.server.ExternalDatastoreSecret == nil && s.rollout.InPlace.Mode.Enabled()
	if s.rollout.InPlace.RestoreOnFailure && !canRollBack {
		l.Warn(path.Child("rollout", "inPlace", "restoreOnFailure"), "has no effect: only a single server with embedded etcd that is changed in place rolls itself back")
	}
}

func isPathPattern(pattern string) bool {
	_, err := slashpath.Match(pattern, "")
	return err == nil && slashpath.IsAbs(pattern) && slashpath.Clean(pattern) != "/" && pattern == strings.TrimSpace(pattern)
}

// snapshots refuses rollouts that would wait for a snapshot for ever.
func (s *settings) snapshots(l *finding.List, path *field.Path) {
	given, server := path.Child("rollout", "snapshotBefore"), path.Child("serverConfig")
	switch {
	case s.server.ExternalDatastoreSecret != nil:
		l.Warn(given, "has no effect: the data are in the external datastore, so no snapshot is taken")
	case s.server.Etcd.BackupConfig.S3 != nil:
	case s.hasSeveralServers || !s.rollout.InPlace.Mode.Enabled():
		l.Refuse(field.Required(server.Child("etcd", "backupConfig", "s3"),
			"a snapshot before a rollout needs a bucket, unless a single server is changed in place: set the bucket, or remove "+given.String()))
	}
}

func strategy(l *finding.List, path *field.Path, s *controlplanev1.RolloutStrategy) {
	if s == nil {
		return
	}
	if t := s.Type; t != "" && t != controlplanev1.RollingUpdateStrategyType {
		l.Warn(path.Child("type"), "%q is unknown, so no server is replaced if the spec changes: use RollingUpdate, or remove the field", t)
	}
	if surge := maxSurge(s); surge != nil && *surge != intstr.FromInt32(0) && *surge != intstr.FromInt32(1) {
		l.Warn(maxSurgePath(path), "%s is treated as 1, because an etcd cluster grows by one member at a time", surge.String())
	}
}

func maxSurge(s *controlplanev1.RolloutStrategy) *intstr.IntOrString {
	if s == nil || s.RollingUpdate == nil {
		return nil
	}
	return s.RollingUpdate.MaxSurge
}

func maxSurgePath(strategy *field.Path) *field.Path {
	return strategy.Child("rollingUpdate", "maxSurge")
}

// remediating checks that remediation and remediationStrategy do not contradict
// each other.
func (s *settings) remediating(l *finding.List, path *field.Path) {
	old := s.remediationStrategy
	if old == nil {
		return
	}
	oldPath, given := path.Child("remediationStrategy"), path.Child("remediation")
	if a, b := old.MaxRetry, s.remediation.MaxRetry; a != nil && b != nil && *a != *b {
		l.Refuse(field.Invalid(given.Child("maxRetry"), *b, differs(oldPath.Child("maxRetry"), fmt.Sprint(*a))))
	}
	period := func(name string, a *metav1.Duration, b *int32) {
		if a == nil || b == nil || a.Duration == time.Duration(*b)*time.Second {
			return
		}
		l.Refuse(field.Invalid(given.Child(name+"Seconds"), *b, differs(oldPath.Child(name), a.Duration.String())))
	}
	// In remediationStrategy, an unset period and a period of 0 are equal.
	if old.RetryPeriod.Duration != 0 {
		period("retryPeriod", &old.RetryPeriod, s.remediation.RetryPeriodSeconds)
	}
	period("minHealthyPeriod", old.MinHealthyPeriod, s.remediation.MinHealthyPeriodSeconds)
}

// differs returns the message for contradicting values.
func differs(other *field.Path, value string) string {
	return fmt.Sprintf("%s contains %s for the same setting: remove one of the two fields", other, value)
}

// changeOfMirrors warns about added and removed mirrors without settings. Such mirrors do not count in the comparison
// with a Machine, because an upgrade of Drover would otherwise replace servers for earlier changes.
func changeOfMirrors(l *finding.List, stored, object *controlplanev1.RKE2ControlPlane) {
	was, is := stored.Spec.PrivateRegistriesConfig.Mirrors, object.Spec.PrivateRegistriesConfig.Mirrors
	for _, name := range slices.Concat(slices.Sorted(maps.Keys(was)), slices.Sorted(maps.Keys(is))) {
		before, had := was[name]
		after, has := is[name]
		if had != has && len(before.Endpoint)+len(before.Rewrite)+len(after.Endpoint)+len(after.Rewrite) == 0 {
			l.Warn(field.NewPath("spec", "privateRegistriesConfig", "mirrors").Key(name), "adding or removing a mirror without endpoints replaces no server: "+
				"to apply the change to running servers, set the annotation %s to the current time", controlplanev1.RestartedAtAnnotation)
		}
	}
}
