package bench

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/drover-project/drover/lab/internal/await"
)

// sample is the length of one CPU profile.
const sample = 10 * time.Second

// saveHeaps collects the garbage of the program, and saves a profile of each heap beside the logs. The first collection
// leaves the content of pools.
func (r *run) saveHeaps(ctx context.Context, phase Phase) error {
	for i, provider := range r.program.providers {
		for range 2 {
			if err := r.save(ctx, i, "heap?gc=1", fmt.Sprintf("%s-%s-heap.pprof", provider, phase)); err != nil {
				return err
			}
		}
	}
	return nil
}

// profileCPU saves CPU profiles of the program until ctx ends.
func (r *run) profileCPU(ctx context.Context, phase Phase) {
	for i, provider := range r.program.providers {
		go func() {
			for n := 0; ctx.Err() == nil; n++ {
				if r.save(ctx, i, fmt.Sprint("profile?seconds=", sample.Seconds()), fmt.Sprintf("%s-%s-cpu-%d.pprof", provider, phase, n)) != nil {
					_ = await.Duration(ctx, poll/10) // the manager restarts
				}
			}
		}()
	}
}

func (r *run) save(ctx context.Context, provider int, profile, file string) error {
	ctx, cancel := context.WithTimeout(ctx, sample+time.Minute)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, fmt.Sprintf("http://%s:%d/debug/pprof/%s", address, profilerPorts[provider], profile), nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return fmt.Errorf("read a profile: %w", err)
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("read a profile: %s", response.Status)
	}
	content, err := io.ReadAll(response.Body)
	if err != nil {
		return fmt.Errorf("read a profile: %w", err)
	}
	return os.WriteFile(filepath.Join(r.folder.Logs(), file), content, 0o600)
}
