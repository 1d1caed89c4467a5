package jinja

import (
	"slices"
	"strings"
)

// The rules only recognize their input, so the precedence of operators does not matter
// (https://jinja.palletsprojects.com/en/stable/templates/).

// Filters and Tests are the names that Jinja2 has. Some filters are tests too.
const (
	Filters = `abs attr batch capitalize center count d default dictsort e escape filesizeformat first float forceescape format groupby
		indent int items join last length list lower map max min pprint random reject rejectattr replace reverse round safe select selectattr
		slice sort string striptags sum title tojson trim truncate unique upper urlencode urlize wordcount wordwrap xmlattr`
	Tests = `boolean callable defined divisibleby eq equalto escaped even ge greaterthan gt integer iterable le lessthan lt mapping ne number
		odd sameas sequence undefined`
)

var (
	filters   = strings.Fields(Filters)
	tests     = strings.Fields(Tests + " float lower string upper true false none in filter test")
	operators = strings.Fields("+ - * / // % ** ~ == != < <= > >= in")
	constants = strings.Fields("true false none True False None")
)

// maxDepth limits the recursion. Python gives up earlier.
const maxDepth = 200

// nested applies a rule that may contain itself.
func (p *parser) nested(rule func()) {
	if p.depth == maxDepth {
		p.isTooDeep = true
		p.tokens = nil
		return
	}
	p.depth++
	rule()
	p.depth--
}

// list reads items with commas between them, and the closing token.
func (p *parser) list(closing string, item func()) {
	for !p.isAt(closing, end) {
		p.nested(item)
		if !p.accept(",") {
			break
		}
	}
	if closing != end {
		p.expect(closing)
	}
}

// tuple reads one or more items without parentheses.
func (p *parser) tuple(item func()) {
	item()
	for p.accept(",") && p.peek() != end {
		item()
	}
}

func (p *parser) expression() {
	p.logic()
	for p.accept("if") {
		p.logic()
		if p.accept("else") {
			p.logic()
		}
	}
}

// logic reads an expression without if and else.
func (p *parser) logic() {
	for more := true; more; more = p.accept("and", "or") {
		for p.peek() == "not" {
			p.next()
		}
		p.operand()
		for p.accept(operators...) || p.acceptPair(p.peek() == "not", "in") {
			p.operand()
		}
	}
}

func (p *parser) operand() {
	for p.isAt("+", "-") {
		p.next()
	}
	p.value()
	for {
		switch {
		case p.accept("|"):
			p.filters()
		case p.accept("is"):
			p.test()
		case p.accept("("):
			p.arguments()
		default:
			return
		}
	}
}

// value reads a name or a literal, with its attributes, items and calls.
func (p *parser) value() {
	switch token := p.next(); {
	case token == text:
		for p.peek() == text {
			p.next()
		}
	case token == "(":
		p.list(")", p.expression)
	case token == "[":
		p.list("]", p.expression)
	case token == "{":
		p.list("}", p.pair)
	case token != number && !isName(token):
		p.fail("a value is missing")
	}
	for {
		switch {
		case p.accept("."):
			if !p.accept(number) {
				p.name()
			}
		case p.accept("["):
			p.list("]", p.slice)
		case p.accept("("):
			p.arguments()
		default:
			return
		}
	}
}

func (p *parser) pair() {
	p.expression()
	p.expect(":")
	p.expression()
}

// slice reads an index, or up to three optional parts with colons between them.
func (p *parser) slice() {
	if p.peek() != ":" {
		p.expression()
	}
	for range 2 {
		if p.accept(":") && !p.isAt(":", ",", "]") {
			p.expression()
		}
	}
}

// arguments reads what follows the opening parenthesis of a call.
func (p *parser) arguments() {
	hasNamed := false
	p.list(")", func() {
		switch {
		case p.accept("*", "**"), p.acceptPair(isName(p.peek()), "="):
			hasNamed = true
		case hasNamed:
			p.fail("an argument without a name follows one with a name")
		}
		p.expression()
	})
}

// filters reads one or more filters with bars between them.
func (p *parser) filters() {
	for more := true; more; more = p.accept("|") {
		if !slices.Contains(filters, p.dottedName()) {
			p.unknown = "a filter is not one of Jinja's own, and cloud-init has no others"
		}
		if p.accept("(") {
			p.arguments()
		}
	}
}

// test reads what follows "is". A single argument needs no parentheses.
func (p *parser) test() {
	p.accept("not")
	if !slices.Contains(tests, p.dottedName()) {
		p.unknown = `a test after "is" is not one of Jinja's own, and cloud-init has no others`
	}
	switch {
	case p.accept("("):
		p.arguments()
	case p.isAt("else", "and", "or"):
	case isName(p.peek()), p.isAt(text, number, "[", "{"):
		p.value()
	}
}

func (p *parser) dottedName() string {
	parts := []string{p.name()}
	for p.accept(".") {
		parts = append(parts, p.name())
	}
	return strings.Join(parts, ".")
}

// target reads what a statement assigns to.
func (p *parser) target() {
	switch {
	case p.accept("("):
		p.list(")", p.target)
	case p.acceptPair(isName(p.peek()), "."):
		p.name()
	case slices.Contains(constants, p.name()):
		p.fail("a constant stands in place of a variable")
	}
}

func (p *parser) condition() { p.tuple(p.logic) }

func (p *parser) loop() {
	p.tuple(p.target)
	p.expect("in")
	p.tuple(p.logic)
	if p.accept("if") {
		p.expression()
	}
	p.accept("recursive")
}

func (p *parser) with() {
	p.list(end, func() {
		p.tuple(p.target)
		p.expect("=")
		p.expression()
	})
}

func (p *parser) macro() {
	p.name()
	p.expect("(")
	p.list(")", p.parameter)
}

func (p *parser) parameter() {
	p.name()
	if p.accept("=") {
		p.expression()
	}
}

func (p *parser) call() {
	if p.accept("(") {
		p.list(")", p.parameter)
	}
	p.expression()
}

func (p *parser) block() {
	p.name()
	p.accept("scoped")
	p.accept("required")
}
