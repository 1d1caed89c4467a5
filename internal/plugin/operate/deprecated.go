package operate

import (
	"strings"

	"github.com/drover-project/drover/internal/model"
)

// offersWithoutRemedies finds a remedy in the message of a manager that reports no remedies.
func offersWithoutRemedies(message string, remedy model.WaitRemedy) bool {
	field, known := map[model.WaitRemedy]string{model.RemedyAcceptOutage: "acceptOutage", model.RemedySkipSnapshot: "skipSnapshot"}[remedy]
	return known && strings.Contains(message, field)
}
