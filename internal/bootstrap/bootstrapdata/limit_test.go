package bootstrapdata

import (
	"strings"
	"testing"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

func TestLimits(t *testing.T) {
	for name, c := range map[string]struct {
		annotation, infrastructure string
		want                       int
		problem                    string
	}{
		"AWS":                     {"", "AWSMachine", 0, ""},
		"launch templates of AWS": {"", "AWSMachinePool", 16384, ""},
		"elsewhere":               {"", "LabMachine", 0, ""},
		"annotated":               {"4096", "AWSMachine", 4096, ""},
		"annotated: no limit":     {"0", "AWSMachine", 0, ""},
		"annotated with a unit":   {"16Ki", "AWSMachine", 0, `must be a number of bytes, or 0 for no limit, not "16Ki"`},
		"annotated with a minus":  {"-1", "AWSMachine", 0, "must be a number of bytes"},
	} {
		config := &bootstrapv1.RKE2Config{}
		if c.annotation != "" {
			config.Annotations = map[string]string{"rke2.bootstrap.cluster.x-k8s.io/data-limit": c.annotation}
		}
		got, err := DefaultLimits().limit(config, c.infrastructure)
		if got.Bytes != c.want || (err == nil) != (c.problem == "") || (err != nil && !strings.Contains(err.Error(), c.problem)) {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
}
