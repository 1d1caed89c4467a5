package workload

import (
	"bufio"
	"context"
	"crypto/sha1"
	"encoding/base64"
	"fmt"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
	. "github.com/onsi/gomega"
)

// deafPeer returns a forwarded port whose other end accepts the WebSocket, and reads nothing more.
func deafPeer(t *testing.T) *conn {
	near, far := net.Pipe()
	t.Cleanup(func() { _ = far.Close() })
	go func() {
		if request, err := http.ReadRequest(bufio.NewReader(far)); err == nil {
			accept := sha1.Sum([]byte(request.Header.Get("Sec-WebSocket-Key") + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"))
			_, _ = fmt.Fprintf(far, "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: %s\r\n\r\n",
				base64.StdEncoding.EncodeToString(accept[:]))
		}
	}()
	dialer := websocket.Dialer{NetDialContext: func(context.Context, string, string) (net.Conn, error) { return near, nil }}
	socket, response, err := dialer.DialContext(t.Context(), "ws://peer", nil)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	_ = response.Body.Close()
	return &conn{Conn: socket}
}

// gRPC sets a deadline from another goroutine when it closes a connection.
func TestDeadlineEndsAWrite(t *testing.T) {
	for name, writeHasBegun := range map[string]bool{"later write": false, "blocked write": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				g, c, ended := NewWithT(t), deafPeer(t), make(chan error, 1)
				write := func() {
					_, err := c.Write([]byte("data"))
					ended <- err
				}
				if writeHasBegun {
					go write()
					synctest.Wait()
				}
				g.Expect(c.SetWriteDeadline(time.Now().Add(time.Second))).To(Succeed())
				if !writeHasBegun {
					go write()
				}
				<-time.After(time.Minute)
				g.Expect(ended).To(Receive(MatchError(ContainSubstring("timeout"))))
			})
		})
	}
}
