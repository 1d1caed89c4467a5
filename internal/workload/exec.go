package workload

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/gorilla/websocket"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/remotecommand"
)

// The executor of client-go keeps all that a server sends on the channel for errors, without a limit.

const (
	// pingInterval keeps proxies from closing the connection while a command is silent.
	pingInterval = 5 * time.Second
	// longestSilence ends a connection on which neither data nor the answer to a ping arrives.
	longestSilence = time.Minute
)

// Exec runs a command in a container of a pod, as `kubectl exec --stdin` does, and returns the standard output.
// The API server neither stores the input nor writes the input to its audit log. A connection that ends early may give
// no error, so only the output proves that the command has run. The command must not wait for the end of the input.
func (c *Cluster) Exec(ctx context.Context, namespace, pod, container string, command []string, input io.Reader) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, TimeoutsOf(ctx).Total())
	defer cancel()
	var output Answer
	if err := c.Stream(ctx, namespace, pod, container, command, input, &output); err != nil {
		return "", err
	}
	return output.String(), nil
}

// Answer collects the short output of a command.
type Answer struct{ text strings.Builder }

// Write implements io.Writer.
func (a *Answer) Write(b []byte) (int, error) {
	if a.text.Len()+len(b) > longestError {
		return 0, Refuse("Drover refuses more than %d KiB of output of a command", longestError>>10)
	}
	return a.text.Write(b)
}

// String returns the output.
func (a *Answer) String() string { return a.text.String() }

// Stream is Exec for large data: ctx must have a deadline, and output must have a limit. input may be nil.
func (c *Cluster) Stream(ctx context.Context, namespace, pod, container string, command []string, input io.Reader, output io.Writer) error {
	query := url.Values{"container": {container}, "command": command, "stdin": {strconv.FormatBool(input != nil)}, "stdout": {"true"}}
	// Kubernetes before 1.30 has only v4, which can't end the input. The handshake of SPDY would ignore the deadline.
	socket, err := c.openSocket(ctx, namespace, pod, "exec", query, remotecommand.StreamProtocolV5Name, remotecommand.StreamProtocolV4Name)
	if err != nil {
		return err
	}
	running, stop := context.WithCancel(ctx)
	defer stop()
	context.AfterFunc(running, func() { _ = socket.Close() })
	go keepOpen(running, socket)
	if input != nil {
		go sendInput(socket, input)
	}
	err = receiveOutput(socket, output)
	if err != nil && ctx.Err() != nil {
		return ctx.Err()
	}
	return err
}

// keepOpen sends pings until the end of the context.
func keepOpen(ctx context.Context, socket *websocket.Conn) {
	pings := time.NewTicker(pingInterval)
	defer pings.Stop()
	for {
		select {
		case <-pings.C:
			_ = socket.WriteControl(websocket.PingMessage, nil, time.Now().Add(longestSilence)) // the reader notices a failure
		case <-ctx.Done():
			return
		}
	}
}

// sendInput ends at the first failure, which the output shows.
func sendInput(socket *websocket.Conn, input io.Reader) {
	// The standard input has the number of the data channel.
	_, _ = io.Copy(&conn{Conn: socket}, input)
	if socket.Subprotocol() == remotecommand.StreamProtocolV5Name {
		_ = socket.WriteMessage(websocket.BinaryMessage, []byte{remotecommand.StreamClose, remotecommand.StreamStdIn})
	}
}

// receiveOutput returns the result of the command when the server closes the connection.
func receiveOutput(socket *websocket.Conn, output io.Writer) error {
	alive := func(string) error { return socket.SetReadDeadline(time.Now().Add(longestSilence)) }
	socket.SetPongHandler(alive)
	var result Answer
	channels := map[byte]io.Writer{remotecommand.StreamStdOut: output, remotecommand.StreamErr: &result}
	buffer := make([]byte, 32<<10)
	for {
		_ = alive("") // the read fails too
		_, message, err := socket.NextReader()
		if websocket.IsCloseError(err, websocket.CloseNormalClosure) {
			return resultOf(result.String())
		}
		if err == nil {
			_, err = io.ReadFull(message, buffer[:1])
		}
		if err != nil {
			return fmt.Errorf("failed to read the output of the command: %w", err)
		}
		if to := channels[buffer[0]]; to != nil {
			if _, err := io.CopyBuffer(to, message, buffer); err != nil {
				return err
			}
		}
	}
}

// resultOf returns the error in the Status of a command.
func resultOf(text string) error {
	if text == "" {
		return nil
	}
	var status metav1.Status
	if err := json.Unmarshal([]byte(text), &status); err != nil {
		return errors.New("the result of the command is invalid")
	}
	if status.Status == metav1.StatusSuccess {
		return nil
	}
	if status.Details != nil {
		for _, cause := range status.Details.Causes {
			if cause.Type == remotecommand.ExitCodeCauseType {
				// The message would quote the command.
				return fmt.Errorf("command terminated with exit code %s", cause.Message)
			}
		}
	}
	return errors.New(status.Message)
}
