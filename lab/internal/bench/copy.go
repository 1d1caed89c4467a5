package bench

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/uuid"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/clientcmd"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/secret"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/bench/fleet"
	"github.com/drover-project/drover/lab/internal/management"
)

// registry is the prefix of the management cluster's keys in etcd.
const registry = "/registry/"

// original is a cluster that the program has created.
type original struct {
	name string
	// objects are the objects as etcd stores them, by key.
	objects map[string][]byte
	uids    []string
	cas     fleet.CAs
	// machines are in the order of their addresses.
	machines []clusterv1.Machine
}

// copy fills the fleet with copies of the created clusters. The creation of a thousand clusters would need two hours.
// The copies are written into etcd, because the API would need several writes for each object.
func (r *run) copy(ctx context.Context) error {
	r.runningCore.Stop()
	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{management.EtcdURL}, Context: ctx})
	if err != nil {
		return fmt.Errorf("connect to etcd: %w", err)
	}
	defer func() { _ = etcd.Close() }()
	var originals []original
	for i := range r.options.created() {
		o, err := r.readOriginal(ctx, etcd, clusterName(i))
		if err != nil {
			return fmt.Errorf("read cluster %s: %w", clusterName(i), err)
		}
		originals = append(originals, o)
	}
	for i := len(originals); i < r.options.Clusters; i++ {
		if err := r.writeCopy(ctx, etcd, originals[i%len(originals)], clusterName(i)); err != nil {
			return fmt.Errorf("write cluster %s: %w", clusterName(i), err)
		}
	}
	if err := r.startCore(context.WithoutCancel(ctx)); err != nil {
		return err
	}
	if err := r.startProgram(context.WithoutCancel(ctx)); err != nil {
		return err
	}
	if err := r.awaitIdleCore(ctx); err != nil {
		return err
	}
	if err := r.awaitIdle(ctx); err != nil {
		return err
	}
	return r.awaitAll(ctx, r.options.Clusters)
}

func (r *run) readOriginal(ctx context.Context, etcd clientv3.KV, name string) (o original, err error) {
	stored, err := etcd.Get(ctx, registry, clientv3.WithPrefix())
	if err != nil {
		return o, err
	}
	o = original{name: name, objects: map[string][]byte{}}
	for _, kv := range stored.Kvs {
		key := string(kv.Key)
		if !strings.Contains(key, "/"+namespace+"/"+name) || strings.HasPrefix(key, registry+"events/") {
			continue
		}
		text, err := asJSON(kv.Value)
		var object metav1.PartialObjectMetadata
		if err == nil {
			err = json.Unmarshal(text, &object)
		}
		if err != nil {
			return o, fmt.Errorf("%s: %w", key, err)
		}
		o.objects[key] = text
		o.uids = append(o.uids, string(object.UID))
	}
	if o.cas, err = r.machines.cas(ctx, name); err != nil {
		return o, err
	}
	machines := &clusterv1.MachineList{}
	err = r.client.List(ctx, machines, client.MatchingLabels{clusterv1.ClusterNameLabel: name})
	o.machines = slices.SortedFunc(slices.Values(machines.Items), func(a, b clusterv1.Machine) int {
		return netip.MustParseAddr(a.Status.Addresses[0].Address).Compare(netip.MustParseAddr(b.Status.Addresses[0].Address))
	})
	return o, err
}

// asJSON converts the Protocol Buffers in which Kubernetes stores its own kinds. The API server reads both formats.
func asJSON(stored []byte) ([]byte, error) {
	if json.Valid(stored) {
		return stored, nil
	}
	object, kind, err := clientgoscheme.Codecs.UniversalDeserializer().Decode(stored, nil, nil)
	if err != nil {
		return nil, err
	}
	object.GetObjectKind().SetGroupVersionKind(*kind)
	return json.Marshal(object)
}

func (r *run) writeCopy(ctx context.Context, etcd clientv3.KV, o original, name string) error {
	network := func(cluster string) string { return strings.TrimSuffix(r.fleet.Endpoint(cluster).String(), "1") }
	pairs := []string{o.name, name, network(o.name), network(name)}
	for _, uid := range o.uids {
		pairs = append(pairs, uid, string(uuid.NewUUID()))
	}
	rename := strings.NewReplacer(pairs...)
	for _, m := range o.machines {
		m.Name, m.Spec.ClusterName = rename.Replace(m.Name), name
		if _, err := r.fleet.Boot(ctx, &m, o.cas); err != nil {
			return err
		}
	}
	var puts []clientv3.Op
	for key, object := range o.objects {
		text := rename.Replace(string(object))
		if strings.HasSuffix(key, "/"+secret.Name(o.name, secret.Kubeconfig)) {
			var err error
			if text, err = withOwnKubeconfig(text, rename); err != nil {
				return err
			}
		}
		puts = append(puts, clientv3.OpPut(rename.Replace(key), text))
	}
	// The garbage collector would delete an object that arrives before its owner.
	_, err := etcd.Txn(ctx).Then(puts...).Commit()
	return err
}

// withOwnKubeconfig returns a Secret whose kubeconfig leads to the copy. The key gets a line that parsers of PEM ignore,
// because client-go shares one transport among equal credentials, which real clusters never have.
func withOwnKubeconfig(text string, rename *strings.Replacer) (string, error) {
	var s corev1.Secret
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		return "", err
	}
	config, err := clientcmd.Load([]byte(rename.Replace(string(s.Data[secret.KubeconfigDataName]))))
	if err != nil {
		return "", err
	}
	for _, user := range config.AuthInfos {
		user.ClientKeyData = fmt.Appendln(user.ClientKeyData, s.Name)
	}
	if s.Data[secret.KubeconfigDataName], err = clientcmd.Write(*config); err != nil {
		return "", err
	}
	out, err := json.Marshal(s)
	return string(out), err
}
