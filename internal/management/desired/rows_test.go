package desired

import (
	"testing"

	"github.com/drover-project/drover/internal/render"
)

func TestFieldWithoutARowNeedsAReplacement(t *testing.T) {
	found := fieldReplacementReasons("agentConfig", nil, map[string]any{"future": map[string]any{"size": 1.0}, "kubeletPath": "/k"})
	if len(found) != 1 || found[0] != render.ReplacementReason("agentConfig.future.size", "") {
		t.Errorf("got %v", found)
	}
}
