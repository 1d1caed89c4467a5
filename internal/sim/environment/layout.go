package environment

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/bits"
	"reflect"
	"unsafe"

	"github.com/drover-project/drover/internal/model"
)

// widths is the number of bits for each type of field in a World or a View. A field of a new type needs a
// row. Nothing limits the sum: a packed state has as many words as its fields need.
var widths = map[reflect.Type]int{
	reflect.TypeFor[bool]():                 1,
	reflect.TypeFor[uint8]():                8,
	reflect.TypeFor[CallProgress]():         3,
	reflect.TypeFor[Claim]():                2,
	reflect.TypeFor[Defect]():               3,
	reflect.TypeFor[Exclusion]():            2,
	reflect.TypeFor[PreviousNode]():         2,
	reflect.TypeFor[Generation]():           2,
	reflect.TypeFor[HostState]():            3,
	reflect.TypeFor[MachineState]():         2,
	reflect.TypeFor[MemberState]():          2,
	reflect.TypeFor[Mode]():                 2,
	reflect.TypeFor[NodeState]():            2,
	reflect.TypeFor[OperationKind]():        1,
	reflect.TypeFor[model.RestartPurpose](): 2,
	reflect.TypeFor[DueWorker]():            4,
	reflect.TypeFor[Phase]():                3,
	reflect.TypeFor[ChangeState]():          4,
	reflect.TypeFor[RemovalState]():         2,
	reflect.TypeFor[Response]():             2,
	reflect.TypeFor[RotationStep]():         3,
	reflect.TypeFor[SnapshotState]():        2,
	reflect.TypeFor[Stage]():                2,
	reflect.TypeFor[Subject]():              3,
	reflect.TypeFor[Survivors]():            2,
	reflect.TypeFor[Task]():                 3,
	reflect.TypeFor[WorkerState]():          2,
}

const (
	wordBits  = 64
	wordBytes = 8
)

// layout has a bitField for each field of a struct, in the order of fieldsOf.
type layout struct {
	bitFields []bitField
	// packed are the indices of the bit fields that are in use, and bits is the end of the last one.
	packed []int
	bits   int
	of     reflect.Type
}

// bitField is where a field of the struct is stored in the packed words, and most is its largest value. A field with the
// zero bitField is not packed, and must be zero.
type bitField struct {
	word        uint16
	shift, most uint8
}

func newLayout(t reflect.Type) layout { return layout{bitFields: make([]bitField, t.Size()), of: t} }

// fieldsOf returns the memory of a struct, in which each field is one byte: add accepts no other field.
// Reflection on each state would take longer than all the rest of an exploration.
func fieldsOf[T World | View | Server | VisibleServer](v *T) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(v)), unsafe.Sizeof(*v))
}

// add assigns bit fields to all fields of the value at an offset. It panics for a type without a row in widths.
func (l *layout) add(t reflect.Type, offset int) {
	switch t.Kind() {
	case reflect.Struct:
		for f := range t.Fields() {
			l.add(f.Type, offset+int(f.Offset))
		}
	case reflect.Array:
		for i := range t.Len() {
			l.add(t.Elem(), offset+i*int(t.Elem().Size()))
		}
	default:
		if t == reflect.TypeFor[Response]() && l.of == reflect.TypeFor[World]() {
			return // only a View has a Response
		}
		if widths[t] == 0 || t.Size() != 1 {
			panic(fmt.Sprintf("%s: the type %s needs a row in widths, and the size of one byte", nameAt(l.of, offset), t))
		}
		l.addBitField(offset, widths[t])
	}
}

func (l *layout) addBitField(offset, width int) {
	if l.bits%wordBits+width > wordBits {
		l.endWord()
	}
	l.bitFields[offset] = bitField{word: uint16(l.bits / wordBits), shift: uint8(l.bits % wordBits), most: uint8(1<<width - 1)}
	l.packed = append(l.packed, offset)
	l.bits += width
}

func (l *layout) endWord() { l.bits = l.words() * wordBits }

func (l *layout) words() int { return (l.bits + wordBits - 1) / wordBits }

// pack appends the fields. It panics for a value that does not fit, which would merge different states.
func (l *layout) pack(out []uint64, fields []byte) []uint64 {
	out = append(out, make([]uint64, l.words())...)
	words := out[len(out)-l.words():]
	// Most fields are zero, and are skipped eight at a time. The last eight overlap the ones before.
	for next := 0; next < len(fields); next += wordBytes {
		first := min(next, len(fields)-wordBytes)
		for rest := binary.LittleEndian.Uint64(fields[first:]); rest != 0; rest &= rest - 1 {
			i := first + bits.TrailingZeros64(rest)/8
			f := l.bitFields[i]
			if fields[i] > f.most {
				panic(fmt.Sprintf("%s is %d, and has room for %d", nameAt(l.of, i), fields[i], f.most))
			}
			words[f.word] |= uint64(fields[i]) << (f.shift % wordBits)
		}
	}
	return out
}

func (l *layout) unpack(fields []byte, words []uint64) {
	for _, i := range l.packed {
		fields[i] = l.bitFields[i].read(words)
	}
}

func (f bitField) read(words []uint64) uint8 {
	return uint8(words[f.word]>>(f.shift%wordBits)) & f.most
}

// greater compares the fields of two servers, the last field first.
func greater(a, b []byte) bool {
	if bytes.Equal(a, b) {
		return false
	}
	for end := len(a); ; end -= wordBytes {
		first := max(0, end-wordBytes)
		if x, y := binary.LittleEndian.Uint64(a[first:]), binary.LittleEndian.Uint64(b[first:]); x != y {
			return x > y
		}
	}
}

// nameAt returns the path of the field at an offset, such as .Servers[1].Phase.
func nameAt(t reflect.Type, offset int) string {
	switch t.Kind() {
	case reflect.Struct:
		for f := range t.Fields() {
			if inside := offset - int(f.Offset); inside < int(f.Type.Size()) {
				return "." + f.Name + nameAt(f.Type, inside)
			}
		}
	case reflect.Array:
		size := int(t.Elem().Size())
		return fmt.Sprintf("[%d]%s", offset/size, nameAt(t.Elem(), offset%size))
	default:
	}
	return ""
}
