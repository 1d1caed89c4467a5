package version

import "testing"

func TestWhatIsPrintedIsAccepted(t *testing.T) {
	for full, short := range map[string]string{
		"v1.36.3+rke2r1": "1.36.3", "v1.36.3+rke2r2": "1.36.3r2", "v1.36.10+rke2r12": "1.36.10r12", "v1.37.0-rc1+rke2r1": "1.37.0-rc1", "v1.37.0-rc2+rke2r3": "1.37.0-rc2r3",
	} {
		for _, text := range []string{full, full[1:], short, "v" + short} {
			if v, err := ParseShort(text); err != nil || v.String() != full || v.Short() != short {
				t.Errorf("%s is read as %s and printed as %s: %v", text, v, v.Short(), err)
			}
		}
	}
	if got := must(t, "v1.37.0-alpha+rke2r2").Short(); got != "v1.37.0-alpha+rke2r2" {
		t.Errorf("a release without a short form is printed as %s", got)
	}
	for _, text := range []string{"", "1.36", "r2", "1.36.3r", "1.36.3+k3s1", "1.36.3->1.36.4", "v1.36.3-rke2r2", "latest"} {
		if v, err := ParseShort(text); err == nil {
			t.Errorf("%q is read as %s", text, v)
		}
	}
}
