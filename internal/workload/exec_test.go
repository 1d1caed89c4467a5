package workload

import (
	"net/http"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
)

func TestExecEndsIfTheServerDoesNotAnswer(t *testing.T) {
	c := apiServer(t, func(*http.Request) {})
	ctx := WithTimeouts(t.Context(), Timeouts{Dial: 100 * time.Millisecond, Call: 100 * time.Millisecond})
	_, err := c.Exec(ctx, "kube-system", "frozen", "task", []string{"the-command"}, strings.NewReader("s3cret\n"))
	NewWithT(t).Expect(err).To(MatchError(Not(MatchRegexp("s3cret|the-command"))))
}
