package file_test

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/drover-project/drover/internal/snapshot/file"
	"github.com/drover-project/drover/internal/workload/etcd"
	"github.com/drover-project/drover/test/support/etcdtest"
)

// member is a real etcd with a key for bootstrap data.
type member struct {
	*WithT
	t       *testing.T
	cluster *etcdtest.Cluster
	kv      pb.KVClient
}

func startMember(t *testing.T) *member {
	m := &member{WithT: NewWithT(t), t: t, cluster: etcdtest.Start(t, 1)}
	m.kv = pb.NewKVClient(m.cluster.Conn(m.cluster.Members[0]))
	m.put("/bootstrap/0123456789ab", []byte("sealed"))
	return m
}

func (m *member) put(key string, value []byte) int64 {
	r, err := m.kv.Put(m.t.Context(), &pb.PutRequest{Key: []byte(key), Value: value})
	m.Expect(err).NotTo(HaveOccurred())
	return r.Header.Revision
}

func (m *member) putObject(key string, object runtime.Object) {
	kinds, _, err := scheme.Scheme.ObjectKinds(object)
	m.Expect(err).NotTo(HaveOccurred())
	object.GetObjectKind().SetGroupVersionKind(kinds[0])
	value, err := runtime.Encode(protobuf.NewSerializer(scheme.Scheme, scheme.Scheme), object)
	m.Expect(err).NotTo(HaveOccurred())
	m.put(key, value)
}

func (m *member) delete(key string) int64 {
	r, err := m.kv.DeleteRange(m.t.Context(), &pb.DeleteRangeRequest{Key: []byte(key)})
	m.Expect(err).NotTo(HaveOccurred())
	return r.Header.Revision
}

func (m *member) all() []*mvccpb.KeyValue {
	r, err := m.kv.Range(m.t.Context(), &pb.RangeRequest{Key: []byte{0}, RangeEnd: []byte{0}})
	m.Expect(err).NotTo(HaveOccurred())
	return r.Kvs
}

func (m *member) raise(alarm pb.AlarmType) {
	_, err := pb.NewMaintenanceClient(m.cluster.Conn(m.cluster.Members[0])).Alarm(m.t.Context(),
		&pb.AlarmRequest{Action: pb.AlarmRequest_ACTIVATE, MemberID: 1, Alarm: alarm})
	m.Expect(err).NotTo(HaveOccurred())
}

func (m *member) save() string {
	path, err := file.Receive(m.t.Context(), m.t.TempDir(), 0, func(w io.Writer) error {
		return m.cluster.Access(etcd.NewPool(time.Now)).Snapshot(m.t.Context(), "n0", w)
	})
	m.Expect(err).NotTo(HaveOccurred())
	return path
}

func (m *member) inspect(path string) file.Facts {
	facts, err := file.Inspect(m.t.Context(), path)
	m.Expect(err).NotTo(HaveOccurred())
	return facts
}

// restore starts etcd on the prepared copy of a snapshot, and returns the Facts of the copy.
func (m *member) restore(saved string) file.Facts {
	prepared := filepath.Join(m.t.TempDir(), "prepared")
	m.Expect(os.WriteFile(prepared+".partial", []byte("an interrupted attempt"), 0o600)).To(Succeed())
	m.Expect(file.Prepare(m.t.Context(), saved, prepared)).To(Succeed())
	m.Expect(filepath.Glob(prepared + "*")).To(ConsistOf(prepared))
	m.cluster.RestartFrom(m.cluster.Members[0], prepared)
	m.kv = pb.NewKVClient(m.cluster.Conn(m.cluster.Members[0]))
	return m.inspect(prepared)
}

// A client that has seen later revisions must be told to list again, also after a
// second restore.
func TestOldWatchersListAgain(t *testing.T) {
	m := startMember(t)
	m.put("/registry/a", []byte("v"))
	m.put("/registry/b", []byte("v"))
	seen := m.delete("/registry/b")
	for range 2 {
		saved := m.save()
		before := m.inspect(saved)
		m.Expect(before).To(And(HaveField("TokenHash", "0123456789ab"), HaveField("Keys", 2), HaveField("Revision", seen)))

		after := m.restore(saved)
		m.Expect(after.Keys).To(Equal(2))
		m.Expect(after.Revision).To(BeNumerically(">=", before.Revision+1_000_000_000))
		watch, err := pb.NewWatchClient(m.cluster.Conn(m.cluster.Members[0])).Watch(t.Context())
		m.Expect(err).NotTo(HaveOccurred())
		m.Expect(watch.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{
			CreateRequest: &pb.WatchCreateRequest{Key: []byte("/registry/a"), StartRevision: seen + 1000},
		}})).To(Succeed())
		m.Expect(watch.Recv()).To(HaveField("Created", true))
		seen = m.put("/registry/a", []byte("w"))
		m.Expect(seen).To(Equal(after.Revision + 1))
		m.Expect(watch.Recv()).To(HaveField("CompactRevision", after.Revision))
		_, err = m.kv.Compact(t.Context(), &pb.CompactionRequest{Revision: seen, Physical: true})
		m.Expect(err).NotTo(HaveOccurred())
	}
}

func TestDatabaseAtItsQuota(t *testing.T) {
	m := startMember(t)
	for i := range 300 {
		m.put(fmt.Sprint("/registry/", i%30), bytes.Repeat([]byte{byte(i)}, 20_000))
	}
	m.delete("/registry/1")
	m.delete("/registry/2")
	m.put("/registry/2", []byte("again"))
	m.put("/registry/3", nil)
	lease, err := pb.NewLeaseClient(m.cluster.Conn(m.cluster.Members[0])).LeaseGrant(t.Context(), &pb.LeaseGrantRequest{TTL: 3600})
	m.Expect(err).NotTo(HaveOccurred())
	_, err = m.kv.Put(t.Context(), &pb.PutRequest{Key: []byte("/registry/event"), Lease: lease.ID})
	m.Expect(err).NotTo(HaveOccurred())
	m.raise(pb.AlarmType_NOSPACE)
	_, err = m.kv.Put(t.Context(), &pb.PutRequest{Key: []byte("/registry/new")})
	m.Expect(err).To(MatchError(ContainSubstring("database space exceeded")))
	existing, saved := m.all(), m.save()

	after := m.restore(saved)
	m.Expect(after.Size).To(BeNumerically("<", m.inspect(saved).Size/5))
	m.Expect(after.Keys).To(Equal(len(existing)))
	m.Expect(m.all()).To(Equal(existing))
	conn := m.cluster.Conn(m.cluster.Members[0])
	m.Expect(pb.NewMaintenanceClient(conn).Alarm(t.Context(), &pb.AlarmRequest{})).To(HaveField("Alarms", BeEmpty()))
	m.Expect(pb.NewLeaseClient(conn).LeaseTimeToLive(t.Context(), &pb.LeaseTimeToLiveRequest{ID: lease.ID, Keys: true})).
		To(And(HaveField("GrantedTTL", int64(3600)), HaveField("Keys", Equal([][]byte{[]byte("/registry/event")}))))
	m.Expect(m.put("/registry/new", nil)).To(BeNumerically(">", after.Revision))
}

func TestAlarmCorrupt(t *testing.T) {
	m := startMember(t)
	m.raise(pb.AlarmType_CORRUPT)
	saved := m.save()
	refused := And(MatchError(file.ErrDamaged), MatchError(ContainSubstring("alarm CORRUPT")))
	_, err := file.Inspect(t.Context(), saved)
	m.Expect(err).To(refused)
	m.Expect(file.Prepare(t.Context(), saved, saved+".out")).To(refused)
}

func TestCopyLacksPreviousServers(t *testing.T) {
	m := startMember(t)
	var omitted []string
	for name, role := range map[string]string{"cp": "control-plane", "only-etcd": "etcd", "cp-worker": "worker", "encrypted": ""} {
		keys := []string{
			"/registry/minions/" + name, "/registry/secrets/kube-system/" + name + ".node-password.rke2",
			"/registry/leases/kube-node-lease/" + name, "/registry/csinodes/" + name,
		}
		for _, key := range append(keys, "/registry/leases/default/"+name) {
			m.put(key, []byte("k8s:enc:aescbc:v1:"))
		}
		if role != "" {
			m.putObject(keys[0], &corev1.Node{ObjectMeta: metav1.ObjectMeta{
				Name: name, Labels: map[string]string{"node-role.kubernetes.io/" + role: "true"}, Annotations: map[string]string{"cluster.x-k8s.io/machine": "of-" + name},
			}})
		}
		if role == "control-plane" || role == "etcd" {
			omitted = append(omitted, keys...)
		}
	}
	kept := slices.DeleteFunc(m.all(), func(kv *mvccpb.KeyValue) bool { return slices.Contains(omitted, string(kv.Key)) })
	m.Expect(kept).To(HaveLen(1 + 4*5 - 2*4))
	m.Expect(m.restore(m.save()).Nodes).To(Equal([]file.Node{{Name: "cp-worker", Machine: "of-cp-worker"}, {Name: "encrypted"}}))
	m.Expect(m.all()).To(Equal(kept))
}

func TestLastWrite(t *testing.T) {
	m := startMember(t)
	m.put("/registry/leases/a/encrypted", []byte("k8s:enc:aescbc:v1:"))
	m.putObject("/registry/leases/a/never-renewed", &coordinationv1.Lease{})
	m.Expect(m.inspect(m.save()).LastWrite).To(BeZero())

	noon := time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)
	for i, after := range []time.Duration{-time.Hour, 0, -time.Minute, time.Hour} {
		m.putObject(fmt.Sprint("/registry/leases/a/", i), &coordinationv1.Lease{Spec: coordinationv1.LeaseSpec{RenewTime: &metav1.MicroTime{Time: noon.Add(after)}}})
	}
	m.delete("/registry/leases/a/3")
	m.Expect(m.inspect(m.save()).LastWrite).To(Equal(noon))
}
