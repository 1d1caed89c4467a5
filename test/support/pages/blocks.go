package pages

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Block is a fenced block of a page.
type Block struct {
	// Location is the file and the line of the block.
	Location string
	// Heading is the last heading before the block.
	Heading string
	// Language is the word after the opening fence.
	Language string
	// Text is the content, without the indentation of the fence.
	Text string

	taken bool
}

// Page contains the fenced blocks of a Markdown file.
type Page struct{ blocks []*Block }

// Read reads a page.
func Read(t testing.TB, file string) *Page {
	t.Helper()
	page, err := Parse(file)
	if err != nil {
		t.Fatal(err)
	}
	return page
}

// Parse is Read for code that is no test.
func Parse(file string) (*Page, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	page := &Page{}
	var open *Block
	var heading, indent string
	for n, line := range strings.Split(string(data), "\n") {
		before, language, fence := strings.Cut(line, "```")
		fence = fence && strings.TrimSpace(before) == ""
		switch {
		case fence && open == nil:
			open, indent = &Block{Location: fmt.Sprintf("%s:%d", filepath.Base(file), n+1), Heading: heading, Language: language}, before
		case fence:
			page.blocks, open = append(page.blocks, open), nil
		case open != nil:
			open.Text += strings.TrimPrefix(line, indent) + "\n"
		case strings.HasPrefix(line, "#"):
			heading = strings.TrimLeft(line, "# ")
		}
	}
	if open != nil {
		return nil, fmt.Errorf("the block at %s does not end", open.Location)
	}
	return page, nil
}

// Take returns the only block below a heading that contains a text.
func (p *Page) Take(t testing.TB, heading, text string) Block {
	t.Helper()
	var found []*Block
	for _, block := range p.blocks {
		if block.Heading == heading && strings.Contains(block.Text, text) {
			found = append(found, block)
		}
	}
	if len(found) != 1 {
		t.Fatalf("%d blocks below the heading %q contain %q, want one", len(found), heading, text)
	}
	found[0].taken = true
	return *found[0]
}

// Left returns the blocks that Take has not returned.
func (p *Page) Left() []Block {
	var left []Block
	for _, block := range p.blocks {
		if !block.taken {
			left = append(left, *block)
		}
	}
	return left
}
