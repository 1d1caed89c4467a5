package controlplane

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/onsi/gomega"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/webhook/admission/bootstrap"
	"github.com/drover-project/drover/test/support/need"
)

// aliases returns a small document that repeats a value.
func aliases(value string, times int) string {
	return "a: &a " + value + "\nb: [" + strings.Repeat("*a,", times) + "]\n"
}

func numbered(n int, format string) []string {
	out := make([]string, n)
	for i := range out {
		out[i] = fmt.Sprintf(format, i)
	}
	return out
}

func withFiles(n int, path, content string, encoding bootstrapv1.Encoding) func(*spec) {
	return func(s *spec) {
		for _, path := range numbered(n, path) {
			s.Files = append(s.Files, bootstrapv1.File{Path: path, Content: content, Encoding: encoding})
		}
	}
}

func gzipped(t *testing.T, size int) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, err := w.Write(bytes.Repeat([]byte("x"), size))
	gomega.NewWithT(t).Expect([]error{err, w.Close()}).To(gomega.HaveEach(gomega.Succeed()))
	return base64.StdEncoding.EncodeToString(b.Bytes())
}

func withUserData(format bootstrapv1.Format, config string, values ...string) func(*spec) {
	return func(s *spec) {
		s.AgentConfig.Format = format
		s.AgentConfig.AdditionalUserData = bootstrapv1.AdditionalUserData{Config: config, Data: map[string]string{}}
		for i, value := range values {
			s.AgentConfig.AdditionalUserData.Data[fmt.Sprint("key", i)] = value
		}
	}
}

// Each spec fits into a request to the API server. Without limits, most cost gigabytes or minutes.
func TestNoSpecExhaustsTheManager(t *testing.T) {
	need.Time(t)
	const tooMuchYAML = "with its aliases expanded"
	long, many := strings.Repeat("x", 100_000), aliases("["+strings.Repeat("1,", 90)+"]", 90)
	expression := `"{{ ds.` + long[:5000] + ` }}"`
	for name, c := range map[string]struct {
		change func(*spec)
		want   string
	}{
		"many compressed files":        {withFiles(500, "/f%d", gzipped(t, 1<<20), bootstrapv1.GzipBase64), "all compressed files"},
		"compressed files undeclared":  {withFiles(500, "/f%d", gzipped(t, 1<<20), bootstrapv1.Base64), "all compressed files"},
		"large compressed files":       {withFiles(4, "/f%d", gzipped(t, 60<<20), bootstrapv1.GzipBase64), "64 MiB when unpacked"},
		"one large compressed file":    {withFiles(1, "/f%d", gzipped(t, 40<<20), bootstrapv1.GzipBase64), ""},
		"many files":                   {withFiles(40_000, "/f%d", "", ""), "more than 4096 items"},
		"many names":                   {func(s *spec) { s.ServerConfig.TLSSan = numbered(100_000, "n%d") }, "more than 4096 items"},
		"aliases in a cloud-config":    {withUserData("", aliases(long, 10_000)), tooMuchYAML},
		"aliases in Butane":            {withUserData(bootstrapv1.Ignition, "variant: fcos\nversion: 1.4.0\n"+aliases(long, 10_000)), tooMuchYAML},
		"aliases in a value":           {withUserData("", "", aliases(long, 10_000)), tooMuchYAML},
		"aliases in many values":       {withUserData("", "", strings.Split(strings.Repeat(many+"|", 2000), "|")...), tooMuchYAML},
		"aliases behind an expression": {withUserData("", "c: {{ ds.a }} b\n"+aliases(long, 10_000)), tooMuchYAML},
		"aliases of an expression":     {withUserData("", aliases(expression, 9000)), "expressions for cloud-init are repeated"},
		"deep nesting":                 {withUserData("", strings.Repeat("{a: ", 9000)+"1"+strings.Repeat("}", 9000)), tooMuchYAML},
		"aliases in files of RKE2":     {withFiles(5, "/etc/rancher/rke2/config.yaml.d/%d.yaml", aliases(long, 10_000), ""), ""},
		"aliases for the kubelet":      {withFiles(5, "/var/lib/rancher/rke2/agent/etc/kubelet.conf.d/%d.conf", aliases(long, 10_000), ""), ""},
		"tags without an end":          {withFiles(1, "/f%d", strings.Repeat("{# {{a}}", 15_000), ""), "tags without an end"},
		"long tags":                    {withFiles(6, "/f%d", "{{ ds."+long+" }}", ""), "more than 512 KiB"},
		"many variables":               {func(s *spec) { s.PreRKE2Commands = numbered(4000, "echo {%% set v%d = 1 %%}") }, "too many variables"},
		"nested commands":              {func(s *spec) { s.PreRKE2Commands = []string{strings.Repeat("$(", 500_000)} }, ""},
		"large Ignition": {withUserData(bootstrapv1.Ignition,
			`{"ignition": {"version": "3.3.0"}, "storage": {"files": [`+strings.Join(numbered(40_000, `{"path": "/f%d"}`), ",")+`]}}`), tooMuchYAML},
	} {
		t.Run(name, func(t *testing.T) {
			g := gomega.NewWithT(t)
			stored, cp := valid(), valid(func(cp *controlPlane) { c.change(&cp.Spec) })
			template := &controlplanev1.RKE2ControlPlaneTemplate{}
			template.Spec.Template.Spec.RKE2ConfigSpec = cp.Spec.RKE2ConfigSpec
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)

			Keep(stored, cp)
			found := Validate(stored, cp, nil)
			ValidateTemplate(nil, template, nil)
			bootstrap.Config(nil, &bootstrapv1.RKE2Config{Spec: cp.Spec.RKE2ConfigSpec}, nil)
			// An object with an owner is admitted in spite of errors.
			desired.NormalizedConfig(cp.Spec.RKE2ConfigSpec)
			render.ReplacementReasons(render.ServerOf(&stored.Spec), render.ServerOf(&cp.Spec))

			runtime.ReadMemStats(&after)
			g.Expect(after.TotalAlloc-before.TotalAlloc).To(gomega.BeNumerically("<", 1<<30), "bytes allocated in all steps together")
			if c.want == "" {
				g.Expect(found.Errors).To(gomega.BeEmpty())
			} else {
				g.Expect(found.Errors).To(gomega.ContainElement(gomega.MatchError(gomega.ContainSubstring(c.want))))
			}
		})
	}
}

func TestButaneReadsNoLocalFile(t *testing.T) {
	for _, storage := range []string{"files: [{path: /a, contents: {local: budget_test.go}}]", "trees: [{local: .}]"} {
		cp := valid(func(cp *controlPlane) {
			withUserData(bootstrapv1.Ignition, "{variant: fcos, version: 1.4.0, storage: {"+storage+"}}")(&cp.Spec)
		})
		gomega.NewWithT(t).Expect(Validate(nil, cp, nil).Errors).To(gomega.ConsistOf(gomega.HaveField("Field", "spec.agentConfig.additionalUserData.config")))
	}
}
