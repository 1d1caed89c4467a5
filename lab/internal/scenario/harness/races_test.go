package harness

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

func TestAReportOfTheRaceDetectorFails(t *testing.T) {
	g := NewWithT(t)
	r := &Run{Dir: t.TempDir(), Log: &timeline.Log{}, Out: io.Discard}
	log := filepath.Join(r.Dir, "logs", "drover.log")
	g.Expect(os.Mkdir(filepath.Dir(log), 0o755)).To(Succeed())
	g.Expect(os.WriteFile(log, []byte("starting\n"), 0o600)).To(Succeed())
	r.checkRaces()
	g.Expect(r.Findings).To(BeEmpty())

	g.Expect(os.WriteFile(log, []byte("starting\n==================\nWARNING: DATA RACE\nWrite at 0x00c0\n"), 0o600)).To(Succeed())
	r.checkRaces()
	g.Expect(r.failures(nil)).To(HaveLen(1))
}
