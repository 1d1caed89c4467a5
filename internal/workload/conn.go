package workload

import (
	"errors"
	"io"
	"strings"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
)

// The channels of a port-forward.
const (
	dataChannel = iota
	errorChannel
	channels
)

// closeTimeout is the time to send the close message if the network does not accept
// data.
const closeTimeout = 100 * time.Millisecond

// conn implements net.Conn for a forwarded port.
type conn struct {
	*websocket.Conn
	// message is the rest of the current message.
	message io.Reader
	// begun are the channels on which the kubelet has sent the port. The port is the
	// first content of each channel.
	begun [channels]bool
	// writeDeadline is nil for none. The WebSocket lets only the goroutine that writes set its own.
	writeDeadline atomic.Pointer[time.Time]
}

// Read implements net.Conn. If the kubelet reports why the connection failed,
// Read returns this error.
func (c *conn) Read(b []byte) (int, error) {
	for {
		if c.message != nil {
			if n, err := c.message.Read(b); n > 0 || !errors.Is(err, io.EOF) {
				return n, err
			}
		}
		if err := c.next(); err != nil {
			return 0, err
		}
	}
}

// next begins the next message with data.
func (c *conn) next() error {
	_, message, err := c.NextReader()
	if _, ok := errors.AsType[*websocket.CloseError](err); ok {
		return io.EOF
	}
	if err != nil {
		return err
	}
	c.message = message
	var channel [1]byte
	if _, err := io.ReadFull(message, channel[:]); err != nil {
		return ignoreEnd(err)
	}
	if channel[0] >= channels {
		return errors.New("the kubelet sent data on an unknown channel")
	}
	if !c.begun[channel[0]] {
		c.begun[channel[0]] = true
		var port [2]byte
		if _, err := io.ReadFull(message, port[:]); err != nil {
			return ignoreEnd(err)
		}
	}
	if channel[0] == dataChannel {
		return nil
	}
	text, err := io.ReadAll(io.LimitReader(message, 4096))
	if err != nil || len(text) == 0 {
		return err
	}
	return problemOf(strings.TrimSpace(string(text)))
}

// ignoreEnd ignores the end of a message.
func ignoreEnd(err error) error {
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

func problemOf(text string) error {
	if strings.Contains(text, "connection refused") {
		return ErrRefused
	}
	return errors.New(text)
}

// Write implements net.Conn.
func (c *conn) Write(b []byte) (n int, err error) {
	for n < len(b) {
		part := b[n:min(n+frameSize, len(b))]
		if deadline := c.writeDeadline.Load(); deadline != nil {
			_ = c.Conn.SetWriteDeadline(*deadline) // never fails
		}
		message, err := c.NextWriter(websocket.BinaryMessage)
		if err == nil {
			_, err = message.Write([]byte{dataChannel})
		}
		if err == nil {
			_, err = message.Write(part)
		}
		if err == nil {
			err = message.Close()
		}
		if err != nil {
			return n, err
		}
		n += len(part)
	}
	return n, nil
}

// Close implements net.Conn. Without the close message, the container runtime logs
// an error.
func (c *conn) Close() error {
	end := websocket.FormatCloseMessage(websocket.CloseNormalClosure, "")
	_ = c.WriteControl(websocket.CloseMessage, end, time.Now().Add(closeTimeout))
	return c.Conn.Close()
}

// SetWriteDeadline implements net.Conn. The deadline also ends a write that is blocked.
func (c *conn) SetWriteDeadline(t time.Time) error {
	c.writeDeadline.Store(&t)
	return c.NetConn().SetWriteDeadline(t)
}

// SetDeadline implements net.Conn. After a deadline has passed, the connection
// can't be used again.
func (c *conn) SetDeadline(t time.Time) error {
	return errors.Join(c.SetReadDeadline(t), c.SetWriteDeadline(t))
}
