package servingcert

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"

	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook"
)

// Server is a webhook server that maintains its own certificate.
type Server struct {
	webhook.Server
	keeper *keeper
}

// NewServer returns a webhook server with the given options. o configures the
// certificate, and certificate files are ignored. The client must not be cached.
// The server has its own watches with config, because a manager starts its
// webhooks before its cache. NewServer fails if o is incomplete.
func NewServer(config *rest.Config, c client.Client, o Options, serve webhook.Options) (*Server, error) {
	if err := o.validate(); err != nil {
		return nil, err
	}
	watched, err := metadata.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("failed to create the metadata client: %w", err)
	}
	k := &keeper{client: c, watched: watched, options: o}
	serve.TLSOpts = append(slices.Clone(serve.TLSOpts), func(config *tls.Config) { config.GetCertificate = k.certificate })
	return &Server{Server: webhook.NewServer(serve), keeper: k}, nil
}

// Start serves until the context ends. Start fails if there is no certificate
// within about one minute.
func (s *Server) Start(ctx context.Context) error {
	if err := s.keeper.first(ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	kept := make(chan error, 1)
	go func() {
		// If the keeper stops, the server must stop as well.
		defer cancel()
		kept <- s.keeper.run(ctx)
	}()
	err := s.Server.Start(ctx)
	cancel()
	return errors.Join(err, <-kept)
}
