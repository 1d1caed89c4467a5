package render

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// MaxSize is the maximum size of bootstrap data in a Secret, in bytes. Infrastructure providers may have lower limits.
const MaxSize = 1 << 20

// Limit is the maximum size of bootstrap data for an infrastructure provider.
type Limit struct {
	// Bytes is the maximum number of bytes, 0 for no limit.
	Bytes int
	// Reason is the origin of the limit, as a clause after "because".
	Reason string
}

func (in *Input) exceedsLimit(data []byte) bool {
	return in.Limit.Bytes > 0 && len(data) > in.Limit.Bytes
}

// optionalStep is a step that came after the first release. A spec that has fitted into the limit before a step existed
// must still get a machine.
type optionalStep struct{ part, loss string }

// optionalSteps are in the order in which the script does without them.
var optionalSteps = []optionalStep{
	{"first-start", "protects the first start of RKE2: after a power loss in that minute, delete the Machine"},
	{"pin-name", "pins the node name: the node gets another name if its host does"},
}

func (in *Input) hasRoomFor(part string) bool {
	return !slices.ContainsFunc(optionalSteps[:in.omittedSteps], func(s optionalStep) bool { return s.part == part })
}

// withoutNextStep renders the data without one more of the optional steps.
func withoutNextStep(in Input) (out Output, fits bool) {
	if in.omittedSteps == len(optionalSteps) {
		return Output{}, false
	}
	in.omittedSteps++
	out, err := bootstrap(&in)
	if err != nil {
		return Output{}, false
	}
	in.found.warnings = out.Warnings
	in.warn("", "the bootstrap data have no room for the step that %s", optionalSteps[in.omittedSteps-1].loss)
	out.Warnings = in.found.warnings
	return out, true
}

// largestParts is the number of parts in a message about the size.
const largestParts = 3

// checkSize rejects data that are too large for the Secret or for the infrastructure provider, which would fail later
// without a visible error.
func checkSize(in *Input, data []byte) error {
	size, limit, reason := len(data), MaxSize, "a Secret has this maximum size"
	if in.Limit.Bytes > 0 && in.Limit.Bytes < limit {
		limit = in.Limit.Bytes
		reason = in.Limit.Reason
	}
	if size <= limit {
		return nil
	}
	packed, err := compress(data)
	if err != nil {
		return err
	}
	solution := "remove large content from files, or include the content in the machine image"
	gzipped := len(packed)
	if in.Config.AgentConfig.Format == bootstrapv1.Ignition {
		gzipped = base64.StdEncoding.EncodedLen(gzipped) // Ignition reads it in a data URL
	}
	if gzipped <= limit && !in.isCompressed() && in.takesGzip() {
		solution = "set gzipUserData: true"
	}
	largest, err := parts(in)
	if err != nil {
		return err
	}
	in.refuse("", "the bootstrap data have %d bytes (compressed: %d), but the maximum is %d because %s: %s; the largest parts are %s",
		size, len(packed), limit, reason, solution, largest)
	return nil
}

// parts returns the largest parts of the data with their size in bytes, largest first.
func parts(in *Input) (string, error) {
	type part struct {
		name string
		size int
	}
	extra := &in.Config.AgentConfig.AdditionalUserData
	all := []part{{"additionalUserData.config", len(extra.Config)}}
	for _, key := range sortedKeys(extra.Data) {
		all = append(all, part{"additionalUserData.data[" + key + "]", len(extra.Data[key])})
	}
	files, err := machineFiles(in)
	if err != nil {
		return "", err
	}
	for i := range files {
		all = append(all, part{files[i].path, len(files[i].content)})
	}
	slices.SortStableFunc(all, func(a, b part) int { return cmp.Compare(b.size, a.size) })
	var names []string
	for _, p := range all[:min(largestParts, len(all))] {
		names = append(names, fmt.Sprintf("%s (%d)", p.name, p.size))
	}
	return strings.Join(names, ", "), nil
}
