package version_test

import (
	"testing"

	"github.com/drover-project/drover/internal/version"
)

func TestVersionsOfKubelets(t *testing.T) {
	for text, want := range map[string]string{
		"v1.36.3+rke2r2": "v1.36.3+rke2r2", "v1.36.3": "v1.36.3+rke2r0", "1.36.3": "v1.36.3+rke2r0", "v1.37.0-rc1+other": "v1.37.0-rc1+rke2r0",
		"": "", "v1.36": "", "latest": "",
	} {
		if got, ok := version.OfKubernetes(text); ok != (want != "") || (ok && got.String() != want) {
			t.Errorf("%q gives %s, %t", text, got, ok)
		}
	}
	if !version.SameKubernetes("v1.36.3", "v1.36.3+rke2r2") || version.SameKubernetes("v1.36.4", "v1.36.3+rke2r2") || version.SameKubernetes("", "") {
		t.Error("only equal and valid versions of Kubernetes are the same")
	}
}
