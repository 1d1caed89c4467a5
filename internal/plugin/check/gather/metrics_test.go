package gather

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/plugin/check"
)

const (
	calls = `# TYPE apiserver_requested_deprecated_apis gauge
apiserver_requested_deprecated_apis{group="",removed_release="",resource="endpoints",subresource="",version="v1"} 1
apiserver_requested_deprecated_apis{group="resource.k8s.io",removed_release="1.38",resource="resourceclaims",subresource="status",version="v1beta1"} 1
disabled_metrics_total 2
`
	start = "process_start_time_seconds 1.00000000042e+09\n"
	// date is two hours after the start, and years before the clock of the test.
	date = "Sun, 09 Sep 2001 03:46:40 GMT"
)

func response(status int, date, body string) (check.Usage, error) {
	return usageIn(&http.Response{StatusCode: status, Header: http.Header{"Date": {date}}, Body: io.NopCloser(strings.NewReader(body))})
}

func TestUsageCountsWithTheClockOfTheServer(t *testing.T) {
	NewWithT(t).Expect(response(http.StatusOK, date, calls+start)).To(Equal(check.Usage{
		Uptime: 2 * time.Hour, DisablesMetrics: true,
		Deprecated: []check.API{{Name: "v1 endpoints"}, {Name: "resource.k8s.io/v1beta1 resourceclaims", RemovedIn: "1.38"}},
	}))
}

func TestOtherResponsesProveNothing(t *testing.T) {
	for _, test := range []struct {
		status           int
		date, body, want string
	}{
		{http.StatusForbidden, date, start, `nonResourceURLs: ["/metrics"]`},
		{http.StatusBadGateway, date, start, "status 502"},
		{http.StatusOK, "", start, "header Date"},
		{http.StatusOK, date, "<html>Log in</html>", "lacks the metric"},
		{http.StatusOK, date, calls, "lacks the metric"},
		{http.StatusOK, date, "process_start_time_seconds soon", "not a number"},
		{http.StatusOK, date, strings.Repeat("x", 1<<20) + "\n" + start, "failed to read"},
	} {
		_, err := response(test.status, test.date, test.body)
		NewWithT(t).Expect(err).To(MatchError(ContainSubstring(test.want)))
	}
}
