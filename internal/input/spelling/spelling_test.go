package spelling

import "testing"

func TestDistance(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want int
	}{
		{"", "", 0},
		{"", "hold", 4},
		{"paused", "paused", 0},
		{"pause", "paused", 1},
		{"pauzed", "paused", 1},
		{"pasued", "paused", 1},
		{"apusde", "paused", 2},
		{"kitten", "sitting", 3},
	} {
		if there, back := Distance(c.a, c.b), Distance(c.b, c.a); there != c.want || back != c.want {
			t.Errorf("%q and %q: distances %d and %d, want %d", c.a, c.b, there, back, c.want)
		}
	}
}
