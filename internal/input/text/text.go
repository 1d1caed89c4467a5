// Package text reads the values of Secrets and ConfigMaps as editors, shells and openssl write them.
package text

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

const byteOrderMark = "\uFEFF"

// Plain returns text as UTF-8 without a byte order mark, and with Unix line ends. Windows PowerShell writes UTF-16 with
// a byte order mark. A binary value is unchanged.
func Plain(value []byte) []byte {
	decoded := fromUTF16(value)
	if len(value) == 0 || !utf8.Valid(decoded) || slices.Contains(decoded, 0) {
		return value
	}
	return []byte(strings.ReplaceAll(strings.TrimLeft(string(decoded), byteOrderMark), "\r\n", "\n"))
}

// Line returns Plain without the last line ends, which kubectl create secret --from-file preserves. A line end changes a
// password or a URL.
func Line(value []byte) string { return strings.TrimRight(string(Plain(value)), "\r\n") }

// fromUTF16 returns a value as UTF-8 if the value is valid UTF-16 with a byte order mark, otherwise unchanged.
func fromUTF16(value []byte) []byte {
	var order binary.ByteOrder
	switch {
	case len(value)%2 != 0:
		return value
	case bytes.HasPrefix(value, []byte{0xff, 0xfe}):
		order = binary.LittleEndian
	case bytes.HasPrefix(value, []byte{0xfe, 0xff}):
		order = binary.BigEndian
	default:
		return value
	}
	var units []uint16
	for unit := range slices.Chunk(value, 2) {
		units = append(units, order.Uint16(unit))
	}
	runes := utf16.Decode(units)
	if slices.Contains(runes, utf8.RuneError) {
		return value
	}
	return []byte(string(runes))
}
