package verdict_test

import (
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// endOfRollout waits for 15 minutes of health.
func endOfRollout(t *testing.T) plane {
	p := rollout(t)
	p.setSpecBack()
	p.ControlPlane.Slot = model.SlotTaken
	p.ControlPlane.HealthPolicy = model.HealthPolicy{BeforeRelease: 15 * time.Minute, Timeout: 5 * time.Minute}
	for i := range p.Machines {
		p.Machines[i].SeenFor = time.Hour
	}
	return p
}

// healthyAgain lets health begin and last for some minutes, with the same verdict in each.
func (p plane) healthyAgain(minutes int, want string) {
	p.t.Helper()
	for minute := range minutes {
		p.HealthyFor = time.Duration(minute) * time.Minute
		p.expect(time.Minute, want)
	}
	p.HealthyFor = 0
}

func TestRestartsOfTheManagerStallNoWaitForLastingHealth(t *testing.T) {
	p := endOfRollout(t)
	for range 4 {
		p.healthyAgain(14, progressing)
		p.RestartManager()
	}
	p.Now = p.Now.Add(time.Hour) // without a manager
	p.healthyAgain(10, progressing)
	p.healthyAgain(15, progressing) // after the first fault of the cluster
}

func TestAManagerThatRestartsForHoursNeedsAnOperator(t *testing.T) {
	p := endOfRollout(t)
	for range 26 {
		p.healthyAgain(10, progressing)
		p.RestartManager()
	}
	p.expect(2*time.Minute, "Health/OperatorNeeded")
}

func TestOnlyRepeatedInterruptionsOfHealthNeedAnOperator(t *testing.T) {
	p := endOfRollout(t)
	p.healthyAgain(14, progressing)
	p.healthyAgain(14, progressing)
	p.expect(0, "Health")
	p.RestartManager()
	p.expect(2*time.Minute, "Health/OperatorNeeded")
}

func TestTheRolloutOfAWorkloadNeedsAnOperatorOnlyWithoutProgress(t *testing.T) {
	p := endOfRollout(t)
	p.ControlPlane.HealthPolicy.BeforeRelease = time.Minute
	p.FailingChecks = []model.FailingCheck{{Name: "shop", Progressing: true, Rollouts: []model.WorkloadRollout{{Deadline: 10 * time.Minute}}}}
	for range 40 {
		p.ProgressedAt = p.Now
		p.expect(10*time.Minute, progressing)
	}
	p.RestartManager()
	p.ProgressedAt = time.Time{}
	p.expect(6*time.Minute, "Health")
	p.ProgressedAt = p.Now
	p.expect(0, progressing)
	p.FailingChecks = []model.FailingCheck{{Name: "shop", Stuck: true}}
	p.expect(0, "Health")
}
