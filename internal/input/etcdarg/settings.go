package etcdarg

import "strings"

// kind is the type of a setting in the configuration file of etcd.
type kind int

const (
	text kind = iota + 1
	// number may be negative, and count may not.
	number
	count
	duration
	boolean
	list
	object
)

// setting is a key of the configuration file. since and until are the first minor version of etcd with the key, and the
// first without the key. Zero means no limit.
type setting struct {
	kind         kind
	since, until int
}

func (s setting) in(minor int) bool {
	if minor == 0 {
		return true
	}
	isRemoved := s.until != 0 && minor >= s.until
	return minor >= s.since && !isRemoved
}

// settings are the keys of etcd 3.5 to 3.7. Source: embed/config.go of go.etcd.io/etcd/server/v3 in 3.5.21, 3.6.7 and 3.7.0.
var settings = makeSettings()

// renamed are the keys that etcd 3.5 and 3.6 have with the prefix experimental-, and 3.6 and 3.7 without the prefix.
var renamed = map[kind]string{
	text:    "distributed-tracing-address distributed-tracing-instance-id distributed-tracing-service-name",
	number:  "compaction-batch-limit distributed-tracing-sampling-rate",
	count:   "bootstrap-defrag-threshold-megabytes",
	boolean: "enable-distributed-tracing memory-mlock",
	duration: `compact-hash-check-time compaction-sleep-interval corrupt-check-time downgrade-check-time warning-apply-duration
		watch-progress-notify-interval`,
}

const experimental = "experimental-"

// gate is a feature gate with the first minor version that has the gate, and the key that the gate replaces.
type gate struct {
	since    int
	previous string
}

var gates = map[string]gate{
	"AllAlpha": {6, ""}, "AllBeta": {6, ""}, "SetMemberLocalAddr": {6, ""}, "FastLeaseKeepAlive": {7, ""}, "PriorityRequest": {7, ""},
	"CompactHashCheck":             {6, "experimental-compact-hash-check-enabled"},
	"InitialCorruptCheck":          {6, "experimental-initial-corrupt-check"},
	"LeaseCheckpoint":              {6, "experimental-enable-lease-checkpoint"},
	"LeaseCheckpointPersist":       {6, "experimental-enable-lease-checkpoint-persist"},
	"StopGRPCServiceOnDefrag":      {6, "experimental-stop-grpc-service-on-defrag"},
	"TxnModeWriteWithSharedBuffer": {6, "experimental-txn-mode-write-with-shared-buffer"},
}

func makeSettings() map[string]setting {
	out := map[string]setting{}
	add := func(prefix string, since, until int, byKind map[kind]string) {
		for k, names := range byKind {
			for name := range strings.FieldsSeq(names) {
				out[prefix+name] = setting{k, since, until}
			}
		}
	}
	add("", 0, 0, map[kind]string{
		text: `advertise-client-urls auth-token auto-compaction-mode auto-compaction-retention backend-bbolt-freelist-type cors
			data-dir discovery-srv discovery-srv-name host-whitelist initial-advertise-peer-urls initial-cluster
			initial-cluster-state initial-cluster-token listen-client-http-urls listen-client-urls listen-metrics-urls
			listen-peer-urls log-level log-rotation-config-json logger metrics name tls-max-version tls-min-version
			v2-deprecation wal-dir`,
		number: "backend-batch-limit quota-backend-bytes",
		count: `auth-token-ttl bcrypt-cost election-timeout heartbeat-interval max-concurrent-streams max-request-bytes
			max-snapshots max-txn-ops max-wals self-signed-cert-validity snapshot-count`,
		duration: "backend-batch-interval grpc-keepalive-interval grpc-keepalive-min-time grpc-keepalive-timeout",
		boolean: `enable-grpc-gateway enable-log-rotation enable-pprof force-new-cluster initial-election-tick-advance pre-vote
			strict-reconfig-check unsafe-no-fsync`,
		list:   "cipher-suites log-outputs",
		object: "client-transport-security peer-transport-security socket-options",
	})
	add("", 6, 0, renamed)
	add("", 6, 0, map[kind]string{
		text: "feature-gates log-format", number: "max-learners", count: "snapshot-catchup-entries",
		duration: "warning-unary-request-duration", object: "discovery-config",
	})
	add("", 0, 6, map[kind]string{text: "experimental-enable-v2v3", boolean: "enable-v2"})
	add("", 0, 7, map[kind]string{text: "discovery discovery-proxy", count: "experimental-snapshot-catch-up-entries"})
	add(experimental, 0, 7, renamed)
	add(experimental, 6, 7, map[kind]string{boolean: "peer-skip-client-san-verification", duration: "warning-unary-request-duration"})
	for _, g := range gates {
		add("", 0, 7, map[kind]string{boolean: g.previous})
	}
	return out
}
