package bench

import (
	"context"
	"testing"

	. "github.com/onsi/gomega"
)

func TestADeletionRunsAlone(t *testing.T) {
	g, folder := NewWithT(t), t.TempDir()
	noWait, cancel := context.WithCancel(t.Context())
	cancel()
	beside := func(running, next Phase) error {
		leave, err := enter(noWait, folder, running)
		g.Expect(err).NotTo(HaveOccurred())
		defer leave()
		second, err := enter(noWait, folder, next)
		if err == nil {
			second()
		}
		return err
	}
	g.Expect(beside(Create, Upgrade)).To(Succeed())
	g.Expect(beside(Delete, Rest)).To(Succeed())
	g.Expect(beside(Upgrade, Delete)).To(MatchError(context.Canceled))
	g.Expect(beside(Delete, Upgrade)).To(MatchError(context.Canceled))
	g.Expect(beside(Delete, Delete)).To(MatchError(context.Canceled))
}
