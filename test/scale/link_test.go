package scale

import (
	"net"
	"net/url"
	"testing"
	"time"
)

// slowLink returns the URL of a proxy for a server. All data take half a round trip in each
// direction, and the TCP handshake takes one round trip.
func slowLink(t *testing.T, server string, roundTrip time.Duration) string {
	t.Helper()
	target, err := url.Parse(server)
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", net.JoinHostPort(target.Hostname(), "0"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			near, err := listener.Accept()
			if err != nil {
				return
			}
			time.AfterFunc(roundTrip, func() {
				far, err := net.Dial("tcp", target.Host)
				if err != nil {
					_ = near.Close()
					return
				}
				go copyLate(far, near, roundTrip/2)
				copyLate(near, far, roundTrip/2)
			})
		}
	}()
	return "https://" + listener.Addr().String()
}

func copyLate(to, from net.Conn, delay time.Duration) {
	type packet struct {
		data []byte
		due  time.Time
	}
	packets := make(chan packet, 1024)
	go func() {
		defer close(packets)
		for {
			data := make([]byte, 16<<10)
			n, err := from.Read(data)
			packets <- packet{data[:n], time.Now().Add(delay)}
			if err != nil {
				return
			}
		}
	}()
	for p := range packets {
		time.Sleep(time.Until(p.due))
		_, _ = to.Write(p.data)
	}
	_ = to.Close()
}
