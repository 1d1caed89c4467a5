package text

import "testing"

func TestPlainAndLine(t *testing.T) {
	for name, c := range map[string]struct{ value, plain, line string }{
		"empty":              {"", "", ""},
		"spaces count":       {" a b \n", " a b \n", " a b "},
		"Notepad":            {"\uFEFFa\r\nb\r\n\r\n", "a\nb\n\n", "a\nb"},
		"PowerShell":         {"\xff\xfep\x00\xe4\x00\x3d\xd8\x11\xdd\r\x00\n\x00", "pä🔑\n", "pä🔑"},
		"big endian":         {"\xfe\xff\x00p\x00\r\x00\n", "p\n", "p"},
		"only a mark":        {"\xff\xfe", "", ""},
		"binary":             {"\x1f\x8b\r\n\x01", "\x1f\x8b\r\n\x01", "\x1f\x8b\r\n\x01"},
		"binary with a zero": {"a\r\n\x00", "a\r\n\x00", "a\r\n\x00"},
		"odd length":         {"\xff\xfea", "\xff\xfea", "\xff\xfea"},
		"half a character":   {"\xff\xfe\x3d\xd8", "\xff\xfe\x3d\xd8", "\xff\xfe\x3d\xd8"},
	} {
		if plain, line := string(Plain([]byte(c.value))), Line([]byte(c.value)); plain != c.plain || line != c.line {
			t.Errorf("%s: got %q and %q, want %q and %q", name, plain, line, c.plain, c.line)
		}
	}
}
