package web

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"time"
)

// Result is one call of the client, as a line of JSON.
type Result struct {
	Ended time.Time `json:"ended"`
	// Pod is the name of the pod that has answered, empty after a failure.
	Pod     string `json:"pod,omitempty"`
	Failure string `json:"failure,omitempty"`
}

func call(ctx context.Context, url string, out io.Writer) error {
	// With a new connection, each call resolves the name and passes the Service.
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: callTimeout}
	tick := time.NewTicker(callPeriod)
	defer tick.Stop()
	for {
		pod, err := get(ctx, client, url)
		result := Result{Ended: time.Now(), Pod: pod}
		if err != nil {
			result.Pod, result.Failure = "", err.Error()
		}
		if err := json.NewEncoder(out).Encode(result); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

func get(ctx context.Context, client *http.Client, url string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return "", err
	}
	response, err := client.Do(request)
	if err != nil {
		return "", err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	return string(body), err
}

// LongestGap returns the longest time without an answer, from the first result to the last one.
func LongestGap(results []Result) (longest time.Duration) {
	var answered time.Time
	for i, r := range results {
		if i > 0 {
			longest = max(longest, r.Ended.Sub(answered))
		}
		if i == 0 || r.Failure == "" {
			answered = r.Ended
		}
	}
	return longest
}
