package environment

import (
	"math/bits"
	"reflect"
	"slices"
	"strconv"
)

// Room is what the Worlds of a run may contain. Everything else takes no memory.
type Room struct {
	// Servers is the number of elements of World.Servers that may be in use, beginning with the first.
	Servers int
	// Rotation is true if there may be a Rotation.
	Rotation bool
	// Budget is the maximum of each fault.
	Budget Budget
}

// Codec packs Worlds and Views into words, because an exploration holds millions of them.
type Codec struct {
	world, view layout
	// The bit fields of the Budget follow the first stateWords words.
	stateWords int
	budget     []bitField
}

// NewCodec returns the Codec for a run.
func NewCodec(r Room) *Codec {
	c := &Codec{world: r.layout(reflect.TypeFor[World]()), view: r.layout(reflect.TypeFor[View]())}
	c.world.endWord()
	c.stateWords = c.world.words()
	budget, _ := c.world.of.FieldByName("FaultsLeft")
	for fault, most := range r.Budget {
		if most > 0 {
			offset := int(budget.Offset) + fault
			c.world.addBitField(offset, bits.Len8(most))
			c.budget = append(c.budget, c.world.bitFields[offset])
		}
	}
	return c
}

// layout returns the layout of a World or a View, without the Budget.
func (r Room) layout(t reflect.Type) layout {
	l := newLayout(t)
	for f := range t.Fields() {
		switch {
		case f.Name == "FaultsLeft", f.Name == "Rotation" && !r.Rotation:
		case f.Name == "Servers":
			l.add(reflect.ArrayOf(r.Servers, f.Type.Elem()), int(f.Offset))
		default:
			l.add(f.Type, int(f.Offset))
		}
	}
	return l
}

// Words returns the length of a packed World.
func (c *Codec) Words() int { return c.world.words() }

// ViewWords returns the length of a packed View.
func (c *Codec) ViewWords() int { return c.view.words() }

// Pack appends a World. It panics if the World exceeds the Room, or a field its width.
func (c *Codec) Pack(out []uint64, w *World) []uint64 { return c.world.pack(out, fieldsOf(w)) }

// PackView is Pack for a View.
func (c *Codec) PackView(out []uint64, v *View) []uint64 { return c.view.pack(out, fieldsOf(v)) }

// Unpack returns the World that Pack has packed.
func (c *Codec) Unpack(words []uint64) World {
	var w World
	c.world.unpack(fieldsOf(&w), words)
	return w
}

// WithoutBudget returns the words of a packed World that do not depend on its Budget.
func (c *Codec) WithoutBudget(words []uint64) []uint64 { return words[:c.stateWords] }

// Covers reports whether a packed World is the other one, with at least as many of each fault left.
func (c *Codec) Covers(words, other []uint64) bool {
	for _, f := range c.budget {
		if f.read(words) < f.read(other) {
			return false
		}
	}
	return slices.Equal(c.WithoutBudget(words), c.WithoutBudget(other))
}

// Append appends the Choice. No appended Choice is the beginning of another.
func (c *Choice) Append(out []byte) []byte {
	out = append(out, byte(c.Verb), byte(c.Step), c.Round, byte(c.Purpose))
	out = append(out, fieldsOf(&c.On)...)
	out = append(out, fieldsOf(&c.To)...)
	for _, on := range [...]bool{c.First, c.Restored, c.Previous, c.PreTerminateOnly, c.Remediate, c.All, c.OnlyRenews} {
		out = strconv.AppendBool(out, on)
	}
	out = append(append(out, c.Precondition...), 0)
	return append(append(out, c.Outcome...), 0)
}
