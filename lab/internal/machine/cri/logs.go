package cri

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"
)

// logFile is the log of a container in the format of the kubelet: "<RFC 3339 time> <stdout|stderr> F <line>". F marks
// a full line.
type logFile struct {
	path string

	mu   sync.Mutex
	file *os.File
}

// open opens the log, and continues an existing log. An open log continues in a new file after the old file was moved.
func (l *logFile) open() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := os.MkdirAll(filepath.Dir(l.path), 0o755); err != nil {
		return fmt.Errorf("directory of the log: %w", err)
	}
	file, err := os.OpenFile(l.path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o640)
	if err != nil {
		return fmt.Errorf("open log: %w", err)
	}
	if l.file != nil {
		_ = l.file.Close()
	}
	l.file = file
	return nil
}

// close closes the log. Each line is written immediately, so no line is lost.
func (l *logFile) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	_ = l.file.Close()
	l.file = nil
}

func (l *logFile) write(stream string, line []byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.file != nil {
		_, _ = fmt.Fprintf(l.file, "%s %s F %s\n", time.Now().UTC().Format(time.RFC3339Nano), stream, line)
	}
}

// stream returns a writer for one output of the container. The writer is not safe for concurrent use.
func (l *logFile) stream(name string) *logStream { return &logStream{log: l, name: name} }

type logStream struct {
	log  *logFile
	name string
	rest []byte // the line so far
}

// Write never fails, because an error of the log must not stop the container.
func (s *logStream) Write(p []byte) (int, error) {
	s.rest = append(s.rest, p...)
	for {
		line, rest, found := bytes.Cut(s.rest, []byte("\n"))
		if !found {
			return len(p), nil
		}
		s.log.write(s.name, line)
		s.rest = rest
	}
}

// flush writes the text after the last line feed.
func (s *logStream) flush() {
	if len(s.rest) > 0 {
		s.log.write(s.name, s.rest)
		s.rest = nil
	}
}
