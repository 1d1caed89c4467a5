// Package jinja finds the faults with which cloud-init can't render a template. cloud-init uses Jinja2 with the
// extension "do", without further filters and without a loader (canonical/cloud-init: cloudinit/templater.py).
//
// The package evaluates nothing, and accepts what the releases of Jinja2 judge differently. No Fault contains text of
// the template other than Jinja's own words, because a template can be secret.
package jinja

import (
	"fmt"
	"slices"
	"strings"
)

// Fault is a problem of one tag.
type Fault struct {
	// Tag is the index of the tag.
	Tag int
	// Text describes the problem.
	Text string
	// Certain is true if the template fails with all data. Otherwise the template fails if the tag is evaluated.
	Certain bool
}

// Check returns the faults of a template. The argument has the template's expressions and statements with their braces,
// in their order.
func Check(tags []string) []Fault {
	var c checker
	for i, tag := range tags {
		c.tag = i
		c.check(tag)
	}
	for _, b := range c.open {
		c.tag = b.tag
		c.refuse("{%% %s %%} lacks its {%% end%[1]s %%}", b.keyword)
	}
	return c.faults
}

// block is a statement that waits for its end.
type block struct {
	keyword string
	tag     int
	hasElse bool
	// isConditional is true for an if, and for the blocks in it.
	isConditional bool
}

type checker struct {
	tag    int
	open   []block
	faults []Fault
}

func (c *checker) refuse(format string, args ...any) {
	c.faults = append(c.faults, Fault{Tag: c.tag, Text: fmt.Sprintf(format, args...), Certain: true})
}

func (c *checker) doubt(text string) { c.faults = append(c.faults, Fault{Tag: c.tag, Text: text}) }

// innermost returns the block that has begun last, an empty one for none.
func (c *checker) innermost() *block {
	if len(c.open) == 0 {
		return &block{}
	}
	return &c.open[len(c.open)-1]
}

func (c *checker) begin(keyword string) {
	c.open = append(c.open, block{keyword: keyword, tag: c.tag, isConditional: keyword == "if" || c.innermost().isConditional})
}

func (c *checker) check(tag string) {
	isStatement := strings.HasPrefix(tag, "{%")
	p := newParser(contentOf(tag, isStatement))
	if c.innermost().keyword == "raw" && p.peek() != "endraw" {
		return
	}
	// Jinja2 misses a filter only when a condition leads to the filter.
	mayBeSkipped := c.innermost().isConditional || slices.ContainsFunc(p.tokens, func(token string) bool {
		return slices.Contains([]string{"if", "and", "or"}, token)
	})
	if isStatement {
		c.statement(p)
	} else {
		p.tuple(p.expression)
	}
	if p.peek() != end {
		p.fail("an operator, a comma or the end of the tag is missing")
	}
	switch {
	case p.isTooDeep:
		c.doubt("an expression is nested too deeply")
	case p.problem != "":
		c.refuse("%s", p.problem)
	case p.unknown != "" && mayBeSkipped:
		c.doubt(p.unknown)
	case p.unknown != "":
		c.refuse("%s", p.unknown)
	}
}

// contentOf returns a tag without its braces and the signs that control whitespace.
func contentOf(tag string, isStatement bool) string {
	content := tag[2 : len(tag)-2]
	if strings.HasPrefix(content, "-") || strings.HasPrefix(content, "+") {
		content = content[1:]
	}
	if strings.HasSuffix(content, "-") || (isStatement && strings.HasSuffix(content, "+")) {
		content = content[:len(content)-1]
	}
	return content
}

// blocks are the statements that always have an end, each with the rule for what follows the keyword.
var blocks = map[string]func(*parser){
	"if": (*parser).condition, "for": (*parser).loop, "with": (*parser).with, "macro": (*parser).macro, "call": (*parser).call,
	"filter": (*parser).filters, "autoescape": (*parser).expression, "block": (*parser).block, "raw": func(*parser) {},
}

func (c *checker) statement(p *parser) {
	keyword := p.next()
	ended, isEnd := strings.CutPrefix(keyword, "end")
	switch {
	case blocks[keyword] != nil:
		c.begin(keyword)
		blocks[keyword](p)
		p.accept(":")
	case isEnd && (blocks[ended] != nil || ended == "set"):
		c.end(p, ended)
	case keyword == "else", keyword == "elif":
		c.branch(p, keyword)
	case keyword == "set":
		c.set(p)
	case keyword == "do":
		p.tuple(p.expression)
	case keyword == "print":
		p.list(end, p.expression)
	case slices.Contains([]string{"include", "import", "from", "extends"}, keyword):
		c.doubt("{% " + keyword + " %} needs another template, and cloud-init loads none")
		p.tokens = nil
	default:
		p.fail("a statement begins with a word that cloud-init does not know")
	}
}

func (c *checker) end(p *parser, keyword string) {
	if c.innermost().keyword != keyword {
		c.refuse("{%% end%s %%} does not follow an open {%% %[1]s %%}", keyword)
		return
	}
	c.open = c.open[:len(c.open)-1]
	if keyword == "block" && isName(p.peek()) {
		p.next()
	}
}

func (c *checker) branch(p *parser, keyword string) {
	b := c.innermost()
	fits := b.keyword == "if" || (b.keyword == "for" && keyword == "else")
	if !fits || b.hasElse {
		c.refuse("{%% %s %%} does not follow an open {%% if %%}, or follows its {%% else %%}", keyword)
	}
	if keyword == "elif" {
		p.condition()
	} else {
		b.hasElse = true
	}
	p.accept(":")
}

// set assigns a value, or the text up to its end.
func (c *checker) set(p *parser) {
	hasValue := slices.Contains(p.tokens, "=")
	p.tuple(p.target)
	if p.accept("=") {
		p.tuple(p.expression)
		return
	}
	if p.problem == "" || !hasValue {
		c.begin("set")
	}
	if p.accept("|") {
		p.filters()
	}
	p.accept(":")
}
