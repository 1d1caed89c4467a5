package model

import (
	"regexp"
	"slices"
	"strings"
)

// Cause returns the text of a failure without the words that may differ at the
// next attempt: names of new Machines, which begin with the name of the control
// plane, and words with a digit, such as times and numbers of requests. Two
// failures with the same cause are not reported twice.
func Cause(failure, controlPlane string) string {
	return strings.Join(slices.DeleteFunc(strings.Fields(failure), func(word string) bool {
		return strings.ContainsAny(word, "0123456789") || strings.Contains(word, controlPlane+"-")
	}), " ")
}

// localAddress is the local end of a connection in an error of Go's net package. The port differs in each attempt.
var localAddress = regexp.MustCompile(`\S+:\d+->`)

// Stable returns the text of an error without the local end of a connection, and without bytes that JSON would
// replace. A repeated failure then causes no new write.
func Stable(text string) string {
	if localAddress.MatchString(text) { // a replacement always copies
		text = localAddress.ReplaceAllString(text, "")
	}
	return strings.ToValidUTF8(text, "?")
}
