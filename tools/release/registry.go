package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"os"
	"time"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
)

const (
	accessTimeout = time.Minute
	pushTimeout   = 30 * time.Minute
)

// destination returns where and how to push. INSECURE_REGISTRY means what an insecure registry means to Docker: plain
// HTTP, or any certificate.
func destination(image string) (name.Tag, http.RoundTripper, error) {
	if os.Getenv("INSECURE_REGISTRY") != "true" {
		tag, err := name.NewTag(image)
		return tag, remote.DefaultTransport, err
	}
	insecure := http.DefaultTransport.(*http.Transport).Clone()
	insecure.TLSClientConfig = &tls.Config{InsecureSkipVerify: true}
	tag, err := name.NewTag(image, name.Insecure)
	return tag, insecure, err
}

func checkAccess(image string) error {
	tag, via, err := destination(image)
	if err != nil {
		return err
	}
	// The check takes no context, and a credential helper can hang too.
	done := make(chan error, 1)
	go func() { done <- remote.CheckPushPermission(tag, authn.DefaultKeychain, via) }()
	select {
	case err = <-done:
	case <-time.After(accessTimeout):
		err = fmt.Errorf("no answer within %s", accessTimeout)
	}
	return explain(tag, err)
}

func push(image, folder string) error {
	tag, via, err := destination(image)
	if err != nil {
		return err
	}
	top, err := layout.ImageIndexFromPath(folder)
	if err != nil {
		return err
	}
	content, err := top.IndexManifest()
	if err != nil {
		return err
	}
	if len(content.Manifests) != 1 {
		return fmt.Errorf("%s holds %d images, not 1", folder, len(content.Manifests))
	}
	digest := content.Manifests[0].Digest
	index, err := top.ImageIndex(digest)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), pushTimeout)
	defer cancel()
	err = remote.WriteIndex(tag, index, remote.WithContext(ctx), remote.WithTransport(via), remote.WithAuthFromKeychain(authn.DefaultKeychain))
	if err != nil {
		return explain(tag, err)
	}
	_, err = fmt.Printf("%s@%s\n", image, digest)
	return err
}

// explain adds the next step to the errors that have a usual cause.
func explain(tag name.Tag, err error) error {
	if err == nil {
		return nil
	}
	var (
		refusal     *transport.Error
		certificate *tls.CertificateVerificationError
		hint        string
	)
	switch {
	case errors.As(err, &refusal) && (refusal.StatusCode == http.StatusUnauthorized || refusal.StatusCode == http.StatusForbidden):
		hint = fmt.Sprintf("\nRun `docker login %s` with an account that may push to %s.", tag.RegistryStr(), tag.RepositoryStr())
	case errors.As(err, &certificate):
		hint = "\nIf the registry has its own certificate authority, set SSL_CERT_FILE to the file with that certificate."
	case errors.Is(err, http.ErrSchemeMismatch):
		hint = "\nIf the registry has no TLS, set INSECURE_REGISTRY=true."
	}
	return fmt.Errorf("failed to push to %s: %w%s", tag, err, hint)
}
