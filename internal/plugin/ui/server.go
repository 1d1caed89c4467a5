// Package ui serves a live, read-only page about the control planes of a management cluster to a browser on the same
// computer.
//
// The page polls. A browser opens only six connections to one address, so streams would stop the seventh tab. The JSON
// is private to the page of the same build.
package ui

import (
	"context"
	"crypto/rand"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"path"
	"strconv"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	loopback = "127.0.0.1"
	// readTimeout is the deadline for all reads of one cluster's details.
	readTimeout = 15 * time.Second
	// mostReads is the number of clusters whose details are read at the same time.
	mostReads = 4
	// mostHeaderBytes leaves room for the cookies that other programs on localhost have set.
	mostHeaderBytes = 64 << 10
)

//go:embed page/*.html page/*.css page/*.js page/*.svg
var page embed.FS

// mediaTypes are fixed, because the table of Windows can have a type for scripts that browsers refuse.
var mediaTypes = map[string]string{".css": "text/css; charset=utf-8", ".js": "text/javascript; charset=utf-8", ".svg": "image/svg+xml"}

// Server serves the page and its data.
type Server struct {
	listener net.Listener
	token    string
	board    *Board
	reader   client.Reader
	reads    chan struct{}
}

// Listen returns a Server with a new token, on a port of 127.0.0.1. Port 0 chooses a free port. The Server reads the
// details of the clusters on the Board from reader.
func Listen(ctx context.Context, port uint16, board *Board, reader client.Reader) (*Server, error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", net.JoinHostPort(loopback, strconv.Itoa(int(port))))
	if err != nil {
		return nil, fmt.Errorf("failed to listen on port %d; choose another with --port: %w", port, err)
	}
	return &Server{listener: listener, token: rand.Text(), board: board, reader: reader, reads: make(chan struct{}, mostReads)}, nil
}

// URL returns the address of the page with the token. The token is in the fragment, which a browser never sends.
func (s *Server) URL() string { return "http://" + s.listener.Addr().String() + "/#token=" + s.token }

// Serve answers requests until the context ends.
func (s *Server) Serve(ctx context.Context) error {
	files, err := fs.Sub(page, "page")
	if err != nil {
		return fmt.Errorf("failed to find the page: %w", err)
	}
	data := http.NewServeMux()
	data.HandleFunc("/api/clusters", s.clusters)
	data.HandleFunc("/api/clusters/{namespace}/{name}", s.cluster)
	all := http.NewServeMux()
	all.Handle("/api/", withToken(s.token, data))
	all.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		if kind, ok := mediaTypes[path.Ext(r.URL.Path)]; ok {
			w.Header().Set("Content-Type", kind)
		}
		http.FileServerFS(files).ServeHTTP(w, r)
	})
	server := &http.Server{
		Handler: guard(all), MaxHeaderBytes: mostHeaderBytes,
		ReadTimeout: 2 * readTimeout, WriteTimeout: 2 * readTimeout, IdleTimeout: time.Minute,
	}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })() // no request has anything to finish
	if err := server.Serve(s.listener); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("failed to serve the page: %w", err)
	}
	return nil
}

func (s *Server) clusters(w http.ResponseWriter, r *http.Request) {
	send(w, s.board.since(r.URL.Query().Get("since")))
}

func (s *Server) cluster(w http.ResponseWriter, r *http.Request) {
	c, ok := s.board.cluster(r.PathValue("namespace") + "/" + r.PathValue("name"))
	if !ok {
		send(w, nil) // no error: the page may not yet know of a deletion
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), readTimeout)
	defer cancel()
	select {
	case s.reads <- struct{}{}:
		defer func() { <-s.reads }()
		send(w, readDetails(ctx, s.reader, c))
	case <-ctx.Done():
		http.Error(w, "Too many clusters are being read at the same time.", http.StatusServiceUnavailable)
	}
}

func send(w http.ResponseWriter, value any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(value) // fails only if the browser has left
}
