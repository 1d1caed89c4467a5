package address

import "testing"

func TestForms(t *testing.T) {
	for _, c := range []struct{ written, bare, inURL string }{
		{"[fd00::10]", "fd00::10", "[fd00::10]"},
		{"fd00::10", "fd00::10", "[fd00::10]"},
		{"[fd00::]/64", "fd00::/64", "[fd00::]/64"},
		{"[fd00::/64]", "fd00::/64", "[fd00::/64]"},
		{"[fd00::10]:9000", "[fd00::10]:9000", "[fd00::10]:9000"},
		{"[[fd00::10]]", "[[fd00::10]]", "[[fd00::10]]"},
		{"[fd00::10", "[fd00::10", "[fd00::10"},
		{"[a.example]", "[a.example]", "[a.example]"},
		{"192.0.2.1", "192.0.2.1", "192.0.2.1"},
		{"", "", ""},
	} {
		if bare, inURL := Bare(c.written), InURL(c.written); bare != c.bare || inURL != c.inURL {
			t.Errorf("%q: got %q and %q, want %q and %q", c.written, bare, inURL, c.bare, c.inURL)
		}
	}
}
