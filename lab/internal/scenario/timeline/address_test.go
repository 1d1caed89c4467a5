package timeline

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestAddressLeavesBeforeTheServerStops(t *testing.T) {
	second := func(n int) time.Time { return time.Unix(int64(1000+n), 0) }
	moves := func(machine string, seconds ...int) (out []Event) {
		for i, n := range seconds {
			out = append(out, Event{Kind: []Kind{AddressTaken, AddressDropped}[i%2], Machine: machine, At: second(n)})
		}
		return out
	}
	joined := Event{Kind: MachineJoined, Machine: "a", Node: "node-a", At: second(0)}
	removal := Event{Kind: MemberGone, Node: "node-a", Since: second(18), At: second(20)}
	restart := Event{Kind: ProgramDown, Machine: "a", Object: "rke2", At: second(20)}
	for name, c := range map[string]struct {
		stop     Event
		moves    []Event
		ok       bool
		measured string
	}{
		"dropped before":     {removal, moves("a", 1, 10), true, "dropped 8s before"},
		"on another server":  {removal, moves("b", 1), true, "never"},
		"kept":               {removal, moves("a", 1), false, "had the address"},
		"dropped too late":   {removal, moves("a", 1, 21), false, "had the address"},
		"returned":           {removal, moves("a", 1, 5, 9), false, "had the address"},
		"dropped meanwhile":  {removal, moves("a", 1, 19), false, "the order is unknown"},
		"kept in a restart":  {restart, moves("a", 1), false, "had the address"},
		"back after restart": {restart, moves("a", 1, 19, 40), true, "dropped 1s before"},
	} {
		got := CheckAddress(append(c.moves, joined, c.stop), "rke2")
		if len(got) != 1 || got[0].Subject != "a" || got[0].OK != c.ok || !strings.HasPrefix(got[0].Measured, c.measured) {
			t.Errorf("%s: got %+v", name, got)
		}
	}
	if got := CheckAddress([]Event{{Kind: MachineDeleting, Machine: "a", At: second(1)}, restart}, "rke2"); len(got) > 0 {
		t.Errorf("the end of a deleted server is no restart: %+v", got)
	}
	events := Dated(slices.Concat(moves("a", 1, 10), moves("b", 8)))
	for at, want := range map[int][]string{0: nil, 5: {"a"}, 9: {"a", "b"}, 11: {"b"}} {
		if got := Holders(events, second(at)); !slices.Equal(got, want) {
			t.Errorf("holders at %d: got %v, want %v", at, got, want)
		}
	}
}
