package model

// Truth is the result of a predicate on observed facts: yes, no, or unknown because something could not be read. A
// Truth is no bool, so that each caller has to say what the unknown means for its step. The zero value is unknown.
type Truth struct{ known, value bool }

// The three values.
var (
	Yes    = Truth{known: true, value: true}
	No     = Truth{known: true}
	Unread = Truth{}
)

// TruthOf returns Yes or No.
func TruthOf(b bool) Truth { return Truth{known: true, value: b} }

// IsYes reports whether the predicate is known to hold.
func (t Truth) IsYes() bool { return t == Yes }

// IsNo reports whether the predicate is known not to hold.
func (t Truth) IsNo() bool { return t == No }

// IsUnread reports whether the facts could not be read.
func (t Truth) IsUnread() bool { return t == Unread }

// MayBe reports whether the predicate holds, or the facts could not be read.
func (t Truth) MayBe() bool { return t != No }

func truthOfFact(f Fact[bool]) Truth {
	if !f.Known {
		return Unread
	}
	return TruthOf(f.Value)
}
