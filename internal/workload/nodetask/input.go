package nodetask

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/workload"
)

// An archive with a token is stored in no Kubernetes object. A Secret would stay in etcd's history and free pages, and
// so in snapshots that the previous token opens. The pod waits instead, and Send writes the archive to the pod's
// directory in memory.
const (
	inputFile = "/etc/drover-input"
	// inputDone exists when inputFile is complete.
	inputDone = inputFile + ".done"
	receipt   = "received"
	// receive reads one line of base64 with the commands of the shell alone. A repetition changes nothing.
	receive = `umask 077; IFS= read -r line && { [ -e ` + inputDone + ` ] || { printf '%s\n' "$line" >` + inputFile +
		` && : >` + inputDone + `; }; } && printf ` + receipt
)

// Cluster is the part of workload.Cluster that Send needs.
type Cluster interface {
	Client() client.Client
	Exec(ctx context.Context, namespace, pod, container string, command []string, input io.Reader) (string, error)
}

// needsInput reports whether the pod of a task waits for Send to write its archive.
func (t Task) needsInput() bool {
	return t.component == lacksInput || (t.Verb == Prepare && t.Change.Rotation.Token != "")
}

// awaitInput returns commands that end the pod unless the input comes within five minutes. enter precedes a binary of the host.
func awaitInput(enter string) string {
	return `n=0; until [ -e ` + inputDone + ` ]; do [ "$n" -lt 600 ] || { echo 'Drover has not sent the token.'; exit 1; }; ` +
		`n=$((n + 1)); ` + enter + `sleep 0.5; done; `
}

// Send writes the archive of a task, which contains a token, into the task's pod with exec. Call Send when Look returns
// the state AwaitsInput, which only the pod of a Prepare can have. Send then labels the pod, so that Look no longer
// returns that state. The error is a Refused if the exec fails, or the pod does not confirm the input.
func Send(ctx context.Context, cluster Cluster, t Task) error {
	data, err := archive(t)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, workload.TimeoutsOf(ctx).Total()+2*workload.TimeoutsOf(ctx).Call)
	defer cancel()
	node := &corev1.Node{}
	if err := cluster.Client().Get(ctx, client.ObjectKey{Name: t.Node}, node); err != nil {
		return fmt.Errorf("failed to read Node %s: %w", t.Node, err)
	}
	p, _ := platformOf(node.Status.NodeInfo) // Start has refused other platforms
	pod := &corev1.Pod{ObjectMeta: t.meta()}
	line := base64.StdEncoding.EncodeToString(data) + "\n"
	answer, err := cluster.Exec(ctx, pod.Namespace, pod.Name, containerName, append(p.load(), hostShell, "-c", receive), strings.NewReader(line))
	if err == nil && answer != receipt {
		err = errors.New("the pod has not confirmed the input")
	}
	if err != nil {
		return Refused{oneLine(fmt.Sprintf("failed to send the token to the task's pod on Node %s with exec: %s", t.Node, t.cause(err)))}
	}
	before := pod.DeepCopy()
	pod.Labels[componentLabel] = hasInput
	if err := cluster.Client().Patch(ctx, pod, client.MergeFrom(before)); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("failed to label the task's pod on Node %s: %w", t.Node, err)
	}
	return nil
}
