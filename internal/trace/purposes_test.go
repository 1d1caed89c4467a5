package trace_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/trace"
)

func restarting(p model.RestartPurpose, due ...model.RestartPurpose) model.Machine {
	change := &model.Change{Step: model.StepDrain, State: model.ChangeRunning, Desired: true, Purpose: p, NeedsDrain: true}
	return model.Machine{Name: "m", Change: change, Due: due, Superseded: true}
}

// The texts are those of the released manager, with the keys before and after.
func TestReleasedFormsOfPurposes(t *testing.T) {
	const change, rotation, reboot, restore, renewal = model.ForChange, model.ForRotation, model.ForReboot, model.ForRestore, model.ForRenewal
	undesired := restarting(change, rotation)
	undesired.Change.Desired = false
	for _, c := range []struct {
		machine          model.Machine
		purpose          model.RestartPurpose
		text             string
		prepare, restart string
	}{
		{restarting(change), change, `"desired":true,"needsDrain":true},"superseded"`, ``, ``},
		{restarting(change, reboot), change, `"desired":true,"needsDrain":true},"rebootDue":true,"superseded"`, ``, ``},
		{restarting(renewal), renewal, `"desired":true,"onlyRenews":true,"needsDrain":true},"superseded"`, `,"onlyRenews":true`, ``},
		{restarting(rotation, rotation), rotation, `"desired":true,"needsDrain":true},"restartDue":true,"superseded"`, ``, ``},
		{restarting(rotation, rotation, reboot), rotation, `"needsDrain":true},"restartDue":true,"rebootDue":true,"superseded"`, ``, ``},
		{undesired, rotation, `"state":"Running","needsDrain":true},"restartDue":true,"superseded"`, ``, ``},
		{restarting(reboot, reboot), reboot, `"desired":true,"reboots":true,"needsDrain":true},"rebootDue":true,"superseded"`, `,"reboots":true`, `,"reboots":true`},
		{restarting(reboot, rotation, reboot), rotation, `"reboots":true,"needsDrain":true},"restartDue":true,"rebootDue":true`, ``, `,"reboots":true`},
		{restarting(restore), restore, `"desired":true,"restores":true,"needsDrain":true},"superseded"`, `,"restores":true`, `,"restores":true`},
	} {
		for action, text := range map[model.Action]string{
			model.PrepareChange{Machine: "m", Purpose: c.purpose}:                `{"kind":"PrepareChange","machine":"m"` + c.prepare + `}`,
			model.RestartServer{Machine: "m", Purpose: c.machine.Change.Purpose}: `{"kind":"RestartServer","machine":"m"` + c.restart + `}`,
			model.PrepareWorker{Machine: "w", Purpose: reboot}:                   `{"kind":"PrepareWorker","machine":"w","reboots":true}`,
			model.PrepareWorker{Machine: "w", Purpose: renewal}:                  `{"kind":"PrepareWorker","machine":"w"}`,
		} {
			want := at(0, func(r *trace.DecisionRecord) {
				r.Observation.Machines = []model.Machine{{Name: "other"}, c.machine}
				r.Decision.Action = action
			})
			line := written(t, want).String()
			if !strings.Contains(line, c.text) || !strings.Contains(line, text) {
				t.Errorf("%s lacks %s or %s", line, c.text, text)
			}
			// Other tools add spaces.
			for _, line := range []string{line, strings.ReplaceAll(line, `":`, `": `)} {
				if got := read(t, strings.NewReader(line))[0]; !reflect.DeepEqual(got, want) {
					t.Errorf("%s:\n got %+v\nwant %+v", line, got, want)
				}
			}
		}
	}
}

func TestTextsThatLookLikePurposesStay(t *testing.T) {
	want := at(0, func(r *trace.DecisionRecord) { r.Result.Reason = `,"prepares":"reboot","reboots":true` })
	if got := read(t, written(t, want))[0]; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v", got.Result)
	}
}

func TestPurposeThatIsNotUnderstood(t *testing.T) {
	line := written(t, at(0, func(r *trace.DecisionRecord) { r.Observation.Machines = []model.Machine{restarting(model.ForReboot)} })).String()
	for _, wrong := range []string{`"reboots":"yes"`, `"prepares":"whim"`, `"prepares":77`} {
		if _, err := trace.NewReader(strings.NewReader(strings.Replace(line, `"reboots":true`, wrong, 1))).Next(); err == nil {
			t.Errorf("%s is accepted", wrong)
		}
	}
}
