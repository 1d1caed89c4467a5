package jinja

import (
	"regexp"
	"slices"
	"strings"
)

// A token is a name, an operator, or one of these.
const (
	end    = ""
	text   = `"`
	number = "0"
)

var (
	// token has a group for each of: whitespace as in Python, a text, a number, and a name or an operator.
	token = regexp.MustCompile(`^(?s:([\s\v\x1c-\x1f\x{85}\pZ]+)` +
		`|("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')` +
		`|((?i:0b[01_]+|0o[0-7_]+|0x[\da-f_]+|\d[\d_]*(?:\.\d[\d_]*)?(?:e[-+]?\d[\d_]*)?))` +
		`|([\pL\pM\pN\p{Pc}\x{b7}\x{387}\x{2118}\x{212e}]+|//|\*\*|[=!<>]=|[-+*/%~<>=.:|,()\[\]{}]))`)
	// escape matches a backslash with what Python reads after it. The group is set if an escape is incomplete.
	escape = regexp.MustCompile(`(?s)\\(?:x[[:xdigit:]]{2}|u[[:xdigit:]]{4}|U[[:xdigit:]]{8}|N\{|([xuUN])|.)`)
)

// parser reads the tokens of one tag. The first problem removes the remaining tokens, so that every rule ends.
type parser struct {
	tokens  []string
	problem string
	// unknown describes a filter or a test that does not exist.
	unknown   string
	depth     int
	isTooDeep bool
}

// newParser keeps the tokens before a problem, because the first token says whether a block begins.
func newParser(content string) *parser {
	p := &parser{}
	for content != "" && p.problem == "" {
		match := token.FindStringSubmatch(content)
		switch {
		case match == nil:
			p.problem = "a tag has a character that is allowed only in quotes"
			continue
		case match[2] != "":
			p.tokens = append(p.tokens, text)
			if slices.ContainsFunc(escape.FindAllStringSubmatch(match[2], -1), func(m []string) bool { return m[1] != "" }) {
				p.problem = "a backslash in quotes begins an incomplete escape"
			}
		case match[3] != "":
			p.tokens = append(p.tokens, number)
		case match[4] != "":
			p.tokens = append(p.tokens, match[4])
		}
		content = content[len(match[0]):]
	}
	return p
}

func isName(token string) bool {
	return token != end && !strings.ContainsAny(token[:1], text+number+"-+*/%~<>=!.:|,()[]{}")
}

func (p *parser) fail(problem string) {
	if p.problem == "" {
		p.problem = problem
	}
	p.tokens = nil
}

func (p *parser) peek() string {
	if len(p.tokens) == 0 {
		return end
	}
	return p.tokens[0]
}

func (p *parser) next() string {
	token := p.peek()
	if token != end {
		p.tokens = p.tokens[1:]
	}
	return token
}

func (p *parser) isAt(tokens ...string) bool { return slices.Contains(tokens, p.peek()) }

// accept takes the next token if that is one of the given ones.
func (p *parser) accept(tokens ...string) bool {
	if !p.isAt(tokens...) {
		return false
	}
	p.next()
	return true
}

// acceptPair takes the next two tokens if the first fits, and the second is the given one.
func (p *parser) acceptPair(firstFits bool, second string) bool {
	if !firstFits || len(p.tokens) < 2 || p.tokens[1] != second {
		return false
	}
	p.tokens = p.tokens[2:]
	return true
}

func (p *parser) expect(token string) {
	if !p.accept(token) {
		p.fail(`"` + token + `" is missing`)
	}
}

func (p *parser) name() string {
	name := p.next()
	if !isName(name) {
		p.fail("a name is missing")
	}
	return name
}
