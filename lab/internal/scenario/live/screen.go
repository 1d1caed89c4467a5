package live

import (
	"context"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"golang.org/x/term"
	"k8s.io/apimachinery/pkg/util/wait"
)

// redrawPeriod is the time between two updates of the table.
const redrawPeriod = 500 * time.Millisecond

// Control sequences of terminals. The table is drawn on the alternate screen, from its first line: no drawing depends on
// the position of the cursor, which a resize or a key moves. The cursor is never hidden, so a kill can't leave it hidden.
const (
	enterAlternate = "\x1b[?1049h"
	leaveAlternate = "\x1b[?1049l"
	home           = "\x1b[H"
	clearLine      = "\x1b[2K"
	clearBelow     = "\x1b[J"
)

// Size is the size of a terminal in characters.
type Size struct{ Width, Height int }

// usual is the size of a terminal that reports none.
var usual = Size{Width: 80, Height: 24}

// Screen replaces the lines that were drawn before.
type Screen struct {
	out  io.Writer
	size func() Size
}

// On returns a Screen for out, or nil if out is no terminal. In a file or pipe, plain lines are more useful.
func On(out io.Writer) *Screen {
	file, ok := out.(*os.File)
	if !ok || !term.IsTerminal(int(file.Fd())) || os.Getenv("TERM") == "dumb" {
		return nil
	}
	return &Screen{out: out, size: func() Size {
		if width, height, err := term.GetSize(int(file.Fd())); err == nil && width > 0 && height > 0 {
			return Size{Width: width, Height: height}
		}
		return usual
	}}
}

// Keep draws what lines returns for the current size of the terminal, again and again, until the function that Keep
// returns is called. The terminal then shows its previous content. Further calls of that function do nothing.
func (s *Screen) Keep(lines func(Size) []string) (stop func()) {
	ctx, end := context.WithCancel(context.Background())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_, _ = io.WriteString(s.out, enterAlternate)
		wait.NonSlidingUntilWithContext(ctx, func(context.Context) { s.draw(lines) }, redrawPeriod)
		_, _ = io.WriteString(s.out, leaveAlternate)
	}()
	return sync.OnceFunc(func() { end(); <-ended })
}

// draw replaces the content of the screen. The last line of the terminal is left to the cursor, so that nothing scrolls.
func (s *Screen) draw(lines func(Size) []string) {
	size := s.size()
	size.Height--
	var b strings.Builder
	b.WriteString(home)
	for _, line := range lines(size) {
		b.WriteString(clearLine + line + "\r\n")
	}
	_, _ = io.WriteString(s.out, b.String()+clearBelow)
}
