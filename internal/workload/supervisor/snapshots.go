package supervisor

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/drover-project/drover/internal/workload"
)

// saveTime is how long RKE2 may take to write a snapshot.
const saveTime = 10 * time.Minute

// Snapshot is a snapshot of etcd on the disk of a server.
type Snapshot struct {
	Name string
	// Path is absolute.
	Path string
	Size int64
	// Modified is when the file was written, zero if RKE2 does not say.
	Modified time.Time
}

// endsInNumber reports whether RKE2 takes the end of a name for the time, even if that is a year of 8 digits
// (k3s: listLocalSnapshots in pkg/etcd).
func endsInNumber(name string) bool {
	last := name[strings.LastIndex(name, "-")+1:]
	_, err := strconv.ParseInt(strings.TrimSuffix(last, ".zip"), 10, 64)
	return err == nil
}

// snapshotRequest never names a bucket, so RKE2 uses only its disk (k3s: pkg/etcd/snapshot_handler.go). Without quorum,
// RKE2 never answers such a request.
type snapshotRequest struct {
	Operation string   `json:"operation"`
	Name      []string `json:"name,omitempty"`
	// Directory is required for any but the default one: RKE2 ignores its own etcd-snapshot-dir for a request.
	Directory string `json:"dir,omitempty"`
	// Retention is always 0. Otherwise a new snapshot deletes older ones whose names begin alike.
	Retention int `json:"retention"`
	// Compress is always false. etcd syncs a snapshot, but RKE2 zips it without a sync, and deletes the original.
	Compress bool `json:"compress"`
}

func (c Client) askForSnapshots(ctx context.Context, request snapshotRequest, into any) error {
	request.Directory = c.SnapshotDirectory
	body, err := json.Marshal(request)
	if err == nil {
		body, err = c.send(ctx, http.MethodPost, "/db/snapshot", body)
	}
	if err == nil && json.Unmarshal(body, into) != nil {
		return errors.New("the supervisor returned invalid data for /db/snapshot")
	}
	return err
}

// Snapshots returns the files in the server's directory for snapshots.
func (c Client) Snapshots(ctx context.Context) ([]Snapshot, error) {
	var list struct {
		Items []struct {
			Spec struct {
				SnapshotName string `json:"snapshotName"`
				Location     string `json:"location"`
			} `json:"spec"`
			Status struct {
				Size         resource.Quantity `json:"size"`
				CreationTime string            `json:"creationTime"`
			} `json:"status"`
		} `json:"items"`
	}
	if err := c.askForSnapshots(ctx, snapshotRequest{Operation: "list"}, &list); err != nil {
		return nil, err
	}
	var out []Snapshot
	for _, item := range list.Items {
		path, isLocal := strings.CutPrefix(item.Spec.Location, "file://")
		if !isLocal {
			continue
		}
		s := Snapshot{Name: item.Spec.SnapshotName, Path: path, Size: item.Status.Size.Value()}
		if !endsInNumber(s.Name) {
			s.Modified, _ = time.Parse(time.RFC3339, item.Status.CreationTime)
		}
		out = append(out, s)
	}
	return out, nil
}

// SaveSnapshot takes a snapshot, and returns the name of its file, which begins with base.
func (c Client) SaveSnapshot(ctx context.Context, base string) (string, error) {
	timeouts := workload.TimeoutsOf(ctx)
	timeouts.Call = saveTime
	var result struct {
		Created []string `json:"created"`
	}
	if err := c.askForSnapshots(workload.WithTimeouts(ctx, timeouts), snapshotRequest{Operation: "save", Name: []string{base}}, &result); err != nil {
		return "", err
	}
	if len(result.Created) == 0 {
		return "", errors.New("RKE2 has saved no snapshot: see the log of rke2-server")
	}
	return result.Created[0], nil
}

// DeleteSnapshot deletes a file. RKE2 also reports success if the file stays.
func (c Client) DeleteSnapshot(ctx context.Context, name string) error {
	return c.askForSnapshots(ctx, snapshotRequest{Operation: "delete", Name: []string{name}}, &struct{}{})
}
