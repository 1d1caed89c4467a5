package trace

import (
	"bytes"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
)

// releasedKeys writes the purpose of a restart as the flags that were released, in their place. Strings have no bare
// quotes, so only keys match. A purpose without a row keeps the form of the model.
var releasedKeys = strings.NewReplacer(
	`,"due":["rotation"]`, `,"restartDue":true`,
	`,"due":["reboot"]`, `,"rebootDue":true`,
	`,"due":["rotation","reboot"]`, `,"restartDue":true,"rebootDue":true`,
	`,"prepares":"rotation"`, ``, `,"begins":"rotation"`, ``,
	`,"prepares":"renewal"`, `,"onlyRenews":true`, `,"begins":"renewal"`, ``,
	`,"prepares":"reboot"`, `,"reboots":true`, `,"begins":"reboot"`, `,"reboots":true`,
	`,"prepares":"restore"`, `,"restores":true`, `,"begins":"restore"`, `,"restores":true`,
)

// hasPurpose reports whether a record may need readPurposes, which is slow.
func hasPurpose(text []byte) bool {
	words := []string{"restartDue", "rebootDue", "onlyRenews", "reboots", "restores", "PrepareWorker"}
	return slices.ContainsFunc(words, func(word string) bool { return bytes.Contains(text, []byte(word)) })
}

// readPurposes undoes releasedKeys. A purpose without a flag follows from the Machine.
func readPurposes(record object) {
	action := record.child("decision").child("action")
	var prepares, begins any
	for _, machine := range record.child("snapshot").list("machines") {
		change := machine.child("change")
		var due []any
		var rotation any
		if machine.takeFlag("restartDue") {
			rotation = model.ForRotation
			due = append(due, rotation)
		}
		if machine.takeFlag("rebootDue") {
			due = append(due, model.ForReboot)
		}
		if due != nil {
			machine["due"] = due
		}
		if change["desired"] == true {
			change.takePurpose("prepares", rotation)
		}
		change.takePurpose("prepares", nil)
		if name, _ := machine["name"].(string); action["machine"] == name {
			prepares, begins = rotation, change["prepares"]
		}
	}
	switch action["kind"] {
	case "PrepareChange":
		action.takePurpose("prepares", prepares)
	case "RestartServer":
		action.takePurpose("begins", begins)
	case "PrepareWorker":
		action.takePurpose("begins", model.ForRenewal)
	}
}

// takePurpose replaces the flags by a key. implied is the purpose without a flag, nil for a change.
func (o object) takePurpose(key string, implied any) {
	if o[key] == nil && o != nil {
		o[key] = implied
	}
	for flag, purpose := range map[string]model.RestartPurpose{"onlyRenews": model.ForRenewal, "reboots": model.ForReboot, "restores": model.ForRestore} {
		if o.takeFlag(flag) {
			o[key] = purpose
		}
	}
}
