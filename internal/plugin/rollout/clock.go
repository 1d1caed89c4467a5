package rollout

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"k8s.io/client-go/rest"

	"github.com/drover-project/drover/internal/plugin/readonly"
)

// TimeOf returns the time of an API server, from the header Date of a response.
func TimeOf(ctx context.Context, config *rest.Config) (time.Time, error) {
	at, err := askTime(ctx, config)
	if err != nil {
		return at, fmt.Errorf("failed to read the time of the management cluster: %w", err)
	}
	return at, nil
}

func askTime(ctx context.Context, config *rest.Config) (time.Time, error) {
	ctx, cancel := context.WithTimeout(ctx, readonly.CallTimeout)
	defer cancel()
	server, _, err := rest.DefaultServerUrlFor(config)
	if err != nil {
		return time.Time{}, err
	}
	c, err := rest.HTTPClientFor(config)
	if err != nil {
		return time.Time{}, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, server.JoinPath("version").String(), nil)
	if err != nil {
		return time.Time{}, err
	}
	response, err := c.Do(request)
	if err != nil {
		return time.Time{}, err
	}
	defer func() { _ = response.Body.Close() }()
	return http.ParseTime(response.Header.Get("Date"))
}
