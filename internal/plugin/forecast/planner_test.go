package forecast_test

import (
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/forecasttest"
	"github.com/drover-project/drover/test/support/walktest"
)

func TestAForecastBeginsWithThePlannersDecision(t *testing.T) {
	for seed := range uint64(40) {
		hasFailed := false
		walktest.Walk(seed, func(s model.Observation, servers string) {
			if text := forecasttest.Disagreement(s); text != "" && !hasFailed {
				hasFailed = true
				t.Errorf("story %d: %s\n%s", seed, text, servers)
			}
		})
	}
}
