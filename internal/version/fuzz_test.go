package version

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	kubeversion "k8s.io/apimachinery/pkg/util/version"
)

// releaseForm is what a release has beyond a semantic version.
var releaseForm = regexp.MustCompile(`^v\d{1,9}\.\d{1,9}\.\d{1,9}(-[^+]*)?\+rke2r(0|[1-9]\d{0,8})$`)

// FuzzVersions compares with the parser of Kubernetes, reads each printed form again, and checks the laws of an order.
func FuzzVersions(f *testing.F) {
	f.Add("v1.36.3+rke2r1", "v1.36.3+rke2r10", "v1.36.10+rke2r2")
	f.Add("v1.37.0-rc2+rke2r1", "v1.37.0-rc10+rke2r3", "v1.37.0-rc02+rke2r1")
	f.Add("1.36.3r2", "v1.36.3-rke2r2", "v1.036.3+rke2r1")
	f.Add("v1.37.0-rc.1+rke2r1", "v1.37.0-rc.a+rke2r1", "v1.37.0-1.rc+rke2r0")
	f.Fuzz(func(t *testing.T, a, b, c string) {
		var releases []Version
		for _, text := range []string{a, b, c} {
			checkText(t, text)
			if v, err := ParseShort(text); err == nil {
				releases = append(releases, v)
			}
		}
		slices.SortFunc(releases, Version.Compare)
		for i, v := range releases {
			for _, printed := range []string{v.String(), v.Short()} {
				if again, err := ParseShort(printed); again != v {
					t.Errorf("%s is printed as %s, and read as %s: %v", v, printed, again, err)
				}
			}
			if !SameKubernetes(v.String(), v.Kubernetes()) {
				t.Errorf("%s differs from its kubelet", v)
			}
			for _, later := range releases[i:] {
				checkOrder(t, v, later)
			}
		}
	})
}

func checkText(t *testing.T, text string) {
	v, err := Parse(text)
	semantic, invalid := kubeversion.ParseSemantic(text)
	// Kubernetes misses a leading zero if the number exceeds 64 bits.
	valid := invalid == nil && releaseForm.MatchString(text) &&
		!slices.ContainsFunc(strings.Split(semantic.PreRelease(), "."), leadingZero.MatchString)
	if (err == nil) != valid {
		t.Fatalf("%q: %v, but Kubernetes says %v", text, err, invalid)
	}
	if valid && v.String() != text {
		t.Errorf("%q is read as %s", text, v)
	}
}

var leadingZero = regexp.MustCompile(`^0\d+$`)

func checkOrder(t *testing.T, v, later Version) {
	want := -1
	if v == later {
		want = 0
	}
	if v.Compare(later) != want || later.Compare(v) != -want || IsDowngrade(v, later) {
		t.Errorf("%s and %s have no order", v, later)
	}
	// Only among pre-releases, the order differs from that of Kubernetes: rc2 comes before rc10.
	bothPre := v.Pre != "" && later.Pre != ""
	if !bothPre && kubeversion.MustParseSemantic(later.String()).LessThan(kubeversion.MustParseSemantic(v.String())) {
		t.Errorf("Kubernetes puts %s before %s", later, v)
	}
}
