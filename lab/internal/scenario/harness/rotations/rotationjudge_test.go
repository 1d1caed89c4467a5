package rotations

import "testing"

func TestKeysOfTheSameHourDiffer(t *testing.T) {
	for value, want := range map[string]string{
		"k8s:enc:aescbc:v1:aescbckey:\x00:data":                               "k8s:enc:aescbc:v1:aescbckey:",
		"k8s:enc:aescbc:v1:aescbckey-2026-01-02T03:04:05Z:\xff:data":          "k8s:enc:aescbc:v1:aescbckey-2026-01-02T03:04:05Z:",
		"k8s:enc:secretbox:v1:secretboxkey-2026-01-02T03:04:06+01:00:12:data": "k8s:enc:secretbox:v1:secretboxkey-2026-01-02T03:04:06+01:00:",
		"k8s\x00\n\x0c\n\x02v1":                                               plainText,
	} {
		if got := keyOf([]byte(value)); got != want {
			t.Errorf("%q: got %q, want %q", value, got, want)
		}
	}
}
