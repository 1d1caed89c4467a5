package nodetask

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/workload"
)

// transfer is the verb of a pod that only waits, so that a file can pass through its exec. The unit is not involved.
const transfer Verb = "copy"

const (
	// transferLife is when the pod ends by itself, and transferStart how long its start may take.
	transferLife  = 2 * time.Hour
	transferStart = 2 * time.Minute
	// slowestLink, in bytes per second, gives a transfer its deadline.
	slowestLink = 50_000
)

// transfers has the names of the pods that this process uses. A manager that was killed has left the others, which would
// take room on their Nodes until transferLife ends.
var transfers sync.Map

// storeScript has the arguments path, size and SHA-256. The file is on the disk of etcd, which also needs room for the restore (space.sh).
// The standard error stays open, because containerd ends the input when an output ends.
const storeScript = `{ export LC_ALL=C PATH=/usr/sbin:/usr/bin:/sbin:/bin; umask 077
need=$(($2 * 3 / 1048576 + 320))
[ "$(df -Pk "${1%/*}" | awk 'NR == 2 { print int($4 / 1024) }')" -ge "$need" ] || { echo "the disk has less than $need MiB of free space"; exit; }
head -c "$2" >"$1.part" && sync "$1.part" || { rm -f "$1.part"; exit 0; }
[ "$(sha256sum <"$1.part")" = "$3  -" ] || { rm -f "$1.part"; echo 'the file has arrived damaged'; exit; }
mv "$1.part" "$1" && sync "${1%/*}" && printf ` + receipt + `; } 2>&1`

// Streams is the part of workload.Cluster that a transfer needs.
type Streams interface {
	Client() client.Client
	Stream(ctx context.Context, namespace, pod, container string, command []string, input io.Reader, output io.Writer) error
}

// Fetch copies a file of a size from the host of a Node.
func Fetch(ctx context.Context, cluster Streams, node, path string, size int64, to io.Writer) error {
	if err := onHost(ctx, cluster, node, size, []string{"cat", "--", path}, nil, to); err != nil {
		return fmt.Errorf("failed to read %s on Node %s: %w", path, node, err)
	}
	return nil
}

// Store copies a local file to the host of a Node. The file on the host is whole or absent.
func Store(ctx context.Context, cluster Streams, node, path, local string) error {
	file, err := os.Open(local)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	sum := sha256.New()
	size, err := io.Copy(sum, file)
	if err != nil {
		return err
	}
	var answer workload.Answer
	command := []string{"/bin/sh", "-c", storeScript, "store", path, strconv.FormatInt(size, 10), fmt.Sprintf("%x", sum.Sum(nil))}
	err = onHost(ctx, cluster, node, size, command, io.NewSectionReader(file, 0, size), &answer)
	if text := oneLine(answer.String()); text != receipt && (text != "" || err == nil) {
		err = errors.New(strings.TrimSuffix("the host has not confirmed the file: "+text, ": "))
	}
	if err != nil {
		return fmt.Errorf("failed to write %s on Node %s: %w", path, node, err)
	}
	return nil
}

// onHost runs a command on a host, through a pod that exists only for the call. size is what the command transfers.
func onHost(ctx context.Context, cluster Streams, node string, size int64, command []string, input io.Reader, output io.Writer) error {
	ctx, cancel := context.WithTimeout(ctx, min(transferLife, 2*transferStart+time.Duration(size/slowestLink)*time.Second))
	defer cancel()
	t := Task{ID: rand.String(12), Verb: transfer, Node: node}
	transfers.Store(t.meta().Name, true)
	defer transfers.Delete(t.meta().Name)
	defer func() {
		ctx, cancel := workload.ForCalls(context.WithoutCancel(ctx), 1)
		defer cancel()
		_ = remove(ctx, cluster.Client(), &corev1.Pod{ObjectMeta: t.meta()}) // the pod also ends by itself
	}()
	p, err := startTransfer(ctx, cluster.Client(), t)
	if err != nil {
		return err
	}
	if err := cluster.Stream(ctx, t.meta().Namespace, t.meta().Name, containerName, append(p.enter(), command...), input, output); err != nil {
		return errors.New(t.cause(err))
	}
	return nil
}

// startTransfer returns when the pod runs. Each transfer has a new pod, so the caller's next attempt replaces one that
// does not start.
func startTransfer(ctx context.Context, c client.Client, t Task) (platform, error) {
	starting, cancel := context.WithTimeout(ctx, transferStart)
	defer cancel()
	if _, err := createPod(starting, c, t, nil); err != nil {
		return platform{}, err
	}
	var last Result
	err := wait.PollUntilContextCancel(starting, 500*time.Millisecond, true, func(ctx context.Context) (done bool, err error) {
		last, err = Look(ctx, c, t)
		return last.State != Pending, err
	})
	if err != nil || last.State != Running {
		delay, _ := Diagnose(ctx, c, t) // the transfer has failed anyway
		return platform{}, errors.New(strings.TrimSuffix("the pod for the transfer has not started: "+cmp.Or(last.Message, delay.Cause), ": "))
	}
	ctx, cancel = workload.ForCalls(ctx, 1)
	defer cancel()
	node := &corev1.Node{}
	if err := c.Get(ctx, client.ObjectKey{Name: t.Node}, node); err != nil {
		return platform{}, fmt.Errorf("failed to read Node %s: %w", t.Node, err)
	}
	p, _ := platformOf(node.Status.NodeInfo) // createPod has refused other platforms
	return p, nil
}
