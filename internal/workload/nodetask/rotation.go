package nodetask

import (
	"errors"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/drover-project/drover/internal/render/hostchange"
)

// validateRotation refuses a rotation that the scripts can't do. No error quotes the token.
func validateRotation(c hostchange.Change) error {
	r := c.Rotation
	isKnownWay := r.Keys == hostchange.KeysReload || r.Keys == hostchange.KeysRestart
	switch {
	case r.Keys != hostchange.KeysStay && (c.Service != "server" || !isKnownWay):
		return errors.New("the task has an unknown way to load encryption keys, or is not for a server")
	case !utf8.ValidString(r.Token) || strings.ContainsFunc(r.Token, func(r rune) bool { return !unicode.IsPrint(r) }):
		return Refused{"the token has a character that is not printable"}
	case strings.HasPrefix(r.Token, "K10"):
		// RKE2 would read a hash and a user from such a text.
		return Refused{"the password of the token begins with K10"}
	}
	return nil
}

// rotationFiles returns the files that rotation.sh and token.sh read.
func rotationFiles(c hostchange.Change) map[string]string {
	r, files := c.Rotation, map[string]string{}
	if r.Certificates {
		files["certificates"] = ""
	}
	if r.Keys != hostchange.KeysStay {
		files["keys"] = string(r.Keys)
	}
	if r.Token != "" {
		files["token"] = r.Token
		files["guard.sh"] = script("guard.sh")
	}
	if c.From == c.To && len(c.Settings) == 0 && len(c.Files) == 0 {
		files["alone"] = ""
	}
	return files
}
