package scale

import (
	"os"
	"testing"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// built is the directory for the manager of all tests.
var built string

func TestMain(m *testing.M) {
	log.SetLogger(logr.Discard())
	var err error
	if built, err = os.MkdirTemp("", "drover-scale-"); err != nil {
		panic(err)
	}
	code := m.Run()
	_ = os.RemoveAll(built)
	os.Exit(code)
}
