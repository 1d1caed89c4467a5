package v1beta2

import (
	"time"

	"k8s.io/apimachinery/pkg/util/intstr"
)

// DefaultReplicas is the number of servers if spec.replicas is not set.
const DefaultReplicas int32 = 1

// DefaultMaxSurge is the number of servers above replicas if maxSurge is not set.
const DefaultMaxSurge int32 = 1

// DefaultMinHealthyPeriod is how long a replacement must stay healthy if minHealthyPeriod is not set.
const DefaultMinHealthyPeriod = time.Hour

// ReplicasOrDefault returns the desired number of servers.
func (s *RKE2ControlPlaneSpec) ReplicasOrDefault() int32 {
	if s == nil || s.Replicas == nil {
		return DefaultReplicas
	}
	return *s.Replicas
}

// strategy merges rollout.strategy and rolloutStrategy. rollout.strategy takes precedence. Admission rejects objects in
// which the two differ.
func (s *RKE2ControlPlaneSpec) strategy() RolloutStrategy {
	var out RolloutStrategy
	if s == nil {
		return out
	}
	for _, given := range []*RolloutStrategy{s.Rollout.Strategy, s.RolloutStrategy} {
		if given == nil {
			continue
		}
		if out.Type == "" {
			out.Type = given.Type
		}
		if out.RollingUpdate == nil && given.RollingUpdate != nil && given.RollingUpdate.MaxSurge != nil {
			out.RollingUpdate = given.RollingUpdate
		}
	}
	return out
}

// RolloutTypeOrDefault returns the type of the rollout strategy.
func (s *RKE2ControlPlaneSpec) RolloutTypeOrDefault() RolloutStrategyType {
	if t := s.strategy().Type; t != "" {
		return t
	}
	return RollingUpdateStrategyType
}

// MaxSurge returns maxSurge of rollout.strategy or rolloutStrategy, nil if neither is set.
func (s *RKE2ControlPlaneSpec) MaxSurge() *intstr.IntOrString {
	if update := s.strategy().RollingUpdate; update != nil {
		return update.MaxSurge
	}
	return nil
}

// MaxSurgeOrDefault returns the number of servers above replicas during a rollout: 0 if the integer 0 is set, otherwise
// 1. Objects that were stored before the schema was strict can contain percentages or larger numbers. 1 is the safe
// interpretation, because a replacement is then created before a server is deleted.
func (s *RKE2ControlPlaneSpec) MaxSurgeOrDefault() int32 {
	if surge := s.MaxSurge(); surge != nil && surge.Type == intstr.Int && surge.IntVal == 0 {
		return 0
	}
	return DefaultMaxSurge
}

// RemediationOrDefault merges remediation and remediationStrategy. remediation takes precedence. If maxRetry is nil,
// there is no maximum.
func (s *RKE2ControlPlaneSpec) RemediationOrDefault() (maxRetry *int32, retryPeriod, minHealthyPeriod time.Duration) {
	minHealthyPeriod = DefaultMinHealthyPeriod
	if s == nil {
		return nil, 0, minHealthyPeriod
	}
	if old := s.RemediationStrategy; old != nil {
		maxRetry, retryPeriod = old.MaxRetry, old.RetryPeriod.Duration
		if old.MinHealthyPeriod != nil {
			minHealthyPeriod = old.MinHealthyPeriod.Duration
		}
	}
	if n := s.Remediation.MaxRetry; n != nil {
		maxRetry = n
	}
	if n := s.Remediation.RetryPeriodSeconds; n != nil {
		retryPeriod = time.Duration(*n) * time.Second
	}
	if n := s.Remediation.MinHealthyPeriodSeconds; n != nil {
		minHealthyPeriod = time.Duration(*n) * time.Second
	}
	return maxRetry, retryPeriod, minHealthyPeriod
}

// RegistrationMethodOrDefault returns the registration method.
func (s *RKE2ControlPlaneSpec) RegistrationMethodOrDefault() RegistrationMethod {
	if s == nil || s.RegistrationMethod == "" {
		return RegistrationControlPlaneEndpoint
	}
	return s.RegistrationMethod
}

// IsLegacy reports whether the cluster has the legacy annotation: no Secret contains the CAs of its etcd.
func (c *RKE2ControlPlane) IsLegacy() bool {
	_, legacy := c.Annotations[LegacyAnnotation]
	return legacy
}
