package shorten

import "testing"

func TestTo(t *testing.T) {
	for text, want := range map[string]string{
		"":         "",
		"123456":   "123456",
		"1234567":  "123...",
		"12ä567":   "12...",
		"1\xff234": "1234",
	} {
		if got := To(6, text); got != want {
			t.Errorf("%q becomes %q, want %q", text, got, want)
		}
	}
}
