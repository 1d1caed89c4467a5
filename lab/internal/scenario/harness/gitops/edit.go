package gitops

import (
	"context"

	"k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// Edit merges a change into the manifest of a committed object, and applies the manifest. nil removes a field.
func (g *Git) Edit(ctx context.Context, o client.Object, change harness.Fields) error {
	// A manifest must have the types of an object from the API server, or the two would always differ.
	text, err := json.Marshal(change)
	if err != nil {
		return err
	}
	var plain harness.Fields
	if err := json.Unmarshal(text, &plain); err != nil {
		return err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	manifest := g.manifests[manifestName(o)]
	merge(manifest.Object, plain)
	return g.apply(ctx, manifest)
}

// merge applies a merge patch, and removes the objects that the patch leaves empty, as the author of a file does.
func merge(into, change harness.Fields) {
	for key, value := range change {
		fields, isObject := value.(harness.Fields)
		if isObject {
			merged, exists := into[key].(harness.Fields)
			if !exists {
				merged = harness.Fields{}
			}
			merge(merged, fields)
			fields, value = merged, merged
		}
		into[key] = value
		if value == nil || (isObject && len(fields) == 0) {
			delete(into, key)
		}
	}
}
