package probe

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

const (
	// clientPeriod is the time between two requests of the writer and of the reader.
	clientPeriod = 500 * time.Millisecond
	// clientTimeout bounds one request, so that a dead connection costs this much and no more.
	clientTimeout = 2 * time.Second
	// readBackTimeout limits one read at the end, when no client waits.
	readBackTimeout = 10 * time.Second
	// perObject is the number of writes in one ConfigMap. Each write has its own key, so that each can be checked.
	perObject = 20
	// clientNamespace is the namespace of the writer's ConfigMaps.
	clientNamespace = "default"
)

// dialer is a Kubernetes client whose connections can be dropped. A user's client that meets an error opens a new
// connection; Go's HTTP/2 transport would stay on a stuck one, so the probes drop theirs after each failure.
type dialer struct {
	kube kubernetes.Interface
	drop func()
}

func newDialer(config *rest.Config) (dialer, error) {
	httpClient, err := rest.HTTPClientFor(config)
	if err != nil {
		return dialer{}, fmt.Errorf("probe client: %w", err)
	}
	kube, err := kubernetes.NewForConfigAndClient(config, httpClient)
	if err != nil {
		return dialer{}, fmt.Errorf("probe client: %w", err)
	}
	// http.Client.CloseIdleConnections does not see through client-go's layers of transports.
	return dialer{kube: kube, drop: func() { utilnet.CloseIdleConnectionsFor(httpClient.Transport) }}, nil
}

// loop calls ask every clientPeriod until ctx ends and notes the answers.
func (d dialer) loop(ctx context.Context, name string, log *timeline.Log, answers *Answers, ask func(context.Context) error) {
	wait.NonSlidingUntilWithContext(ctx, func(ctx context.Context) {
		reqCtx, cancel := context.WithTimeout(ctx, clientTimeout)
		err := ask(reqCtx)
		cancel()
		switch {
		case ctx.Err() != nil:
			return
		case err != nil:
			answers.Failed(err)
			d.drop()
		default:
			now := time.Now()
			if since, show := answers.Got(now); show {
				log.Append(timeline.Event{Kind: timeline.ClientGap, Object: name, Since: since, At: now})
			}
		}
	}, clientPeriod)
}

// Writer writes a new value every half second and remembers what was acknowledged.
type Writer struct {
	Answers
	dialer
	prefix string
	done   chan struct{}
	acked  []Write
}

// Write is a write that was acknowledged.
type Write struct {
	number int
	// Revision is etcd's revision of the write, and At the time of the answer.
	Revision int64
	At       time.Time
}

// StartWriter starts a writer that ends with ctx. Its gaps go to log under "writer". config must not limit the rate of
// requests.
func StartWriter(ctx context.Context, config *rest.Config, log *timeline.Log) (*Writer, error) {
	d, err := newDialer(config)
	if err != nil {
		return nil, err
	}
	w := &Writer{Answers: Answers{last: time.Now()}, dialer: d, prefix: "lab-writer-" + time.Now().Format("150405"), done: make(chan struct{})}
	next := 0
	go func() {
		defer close(w.done)
		w.loop(ctx, "writer", log, &w.Answers, func(ctx context.Context) error {
			// A write without an answer is not repeated. Whether the write was stored is unknown, so the write does not
			// count.
			n := next
			next++
			revision, err := w.write(ctx, n)
			if err == nil {
				w.acked = append(w.acked, Write{number: n, Revision: revision, At: time.Now()})
			}
			return err
		})
	}()
	return w, nil
}

func (w *Writer) object(n int) string { return fmt.Sprintf("%s-%03d", w.prefix, n/perObject) }

func key(n int) string { return fmt.Sprintf("w%06d", n) }

// write returns the revision of the write.
func (w *Writer) write(ctx context.Context, n int) (int64, error) {
	maps := w.kube.CoreV1().ConfigMaps(clientNamespace)
	data := map[string]string{key(n): strconv.Itoa(n)}
	patch, err := json.Marshal(map[string]any{"data": data})
	if err != nil {
		return 0, fmt.Errorf("render write %d: %w", n, err)
	}
	written, err := maps.Patch(ctx, w.object(n), types.MergePatchType, patch, metav1.PatchOptions{})
	if apierrors.IsNotFound(err) {
		written, err = maps.Create(ctx, &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Name: w.object(n)}, Data: data,
		}, metav1.CreateOptions{})
	}
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(written.ResourceVersion, 10, 64)
}

// Lost reads all ConfigMaps and returns the acknowledged writes that are missing, and the number of acknowledged
// writes. Reads without an answer are repeated until ctx ends. Writes for which unexpected returns true may be
// missing; nil means none. Call Lost after the context of StartWriter has ended.
func (w *Writer) Lost(ctx context.Context, unexpected func(Write) bool) (lost []int, acknowledged int, err error) {
	select {
	case <-w.done:
	case <-ctx.Done():
		return nil, 0, fmt.Errorf("wait for the writer to end: %w", ctx.Err())
	}
	stored, err := w.readBack(ctx)
	if err != nil {
		return nil, len(w.acked), err
	}
	for _, write := range w.acked {
		n := write.number
		if stored[w.object(n)][key(n)] != strconv.Itoa(n) && (unexpected == nil || !unexpected(write)) {
			lost = append(lost, n)
		}
	}
	return lost, len(w.acked), nil
}

// readBack returns the content of all ConfigMaps by name.
func (w *Writer) readBack(ctx context.Context) (map[string]map[string]string, error) {
	var list *corev1.ConfigMapList
	var last error
	err := wait.PollUntilContextCancel(ctx, clientPeriod, true, func(ctx context.Context) (bool, error) {
		ctx, cancel := context.WithTimeout(ctx, readBackTimeout)
		defer cancel()
		if list, last = w.kube.CoreV1().ConfigMaps(clientNamespace).List(ctx, metav1.ListOptions{}); last != nil {
			w.drop()
		}
		return last == nil, nil
	})
	if err != nil {
		return nil, fmt.Errorf("read back the writes: %w", errors.Join(err, last))
	}
	stored := map[string]map[string]string{}
	for _, cm := range list.Items {
		stored[cm.Name] = cm.Data
	}
	return stored, nil
}

// StartReader starts a client that reads a ConfigMap every half second, by a quorum read, until ctx ends. Its gaps go to
// log under "reader".
func StartReader(ctx context.Context, config *rest.Config, log *timeline.Log) (*Answers, error) {
	d, err := newDialer(config)
	if err != nil {
		return nil, err
	}
	answers := &Answers{last: time.Now()}
	go d.loop(ctx, "reader", log, answers, func(ctx context.Context) error {
		_, err := d.kube.CoreV1().ConfigMaps("kube-system").Get(ctx, "kube-root-ca.crt", metav1.GetOptions{})
		if apierrors.IsNotFound(err) {
			return nil // an answer all the same
		}
		return err
	})
	return answers, nil
}
