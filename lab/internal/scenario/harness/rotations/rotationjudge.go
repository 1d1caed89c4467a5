package rotations

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"fmt"
	"maps"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
)

// Subject is what a rotation replaces, with the proof from outside.
type Subject struct {
	// Argument is the word of `kubectl drover rotate`, and What is the word of an RKE2Rotation.
	Argument, What string
	// Rounds is how often each server restarts.
	Rounds int
	// Look returns what the cluster uses now. A part that does not answer is left out.
	Look func(ctx context.Context, c *harness.Cluster) map[string]string
	// faults lists what a complete cluster still uses of the result of an earlier look, and describes what was seen.
	faults func(ctx context.Context, c *harness.Cluster, before map[string]string) (faults []string, measured string)
}

var (
	// Certificates is the rotation of the servers' certificates.
	Certificates = Subject{"certificates", "Certificates", 1, servingCertificates, certificateFaults}
	// EncryptionKeys is the rotation of the key that encrypts Secrets.
	EncryptionKeys = Subject{"encryption-keys", "EncryptionKeys", 3, storedKeys, keyFaults}
	// JoinToken is the rotation of the cluster's token.
	JoinToken = Subject{"token", "Token", 1, Token, tokenFaults}
)

// CheckRotated records that the cluster uses nothing of an earlier look.
func CheckRotated(ctx context.Context, c *harness.Cluster, name string, s Subject, before map[string]string) {
	var faults []string
	var measured string
	// Only a failed read is repeated: a completed rotation must have its result.
	c.WaitNone(ctx, "the result of rotation "+name, func(ctx context.Context) []string {
		faults, measured = s.faults(ctx, c, before)
		return nil
	})
	c.Run.CheckNone("rotation "+name, "has replaced the "+s.Argument, faults, "%s", measured)
}

// Listeners returns the address of each program that serves a certificate, by Machine and program.
func Listeners(ctx context.Context, c *harness.Cluster) map[string]string {
	out := map[string]string{}
	for _, m := range harness.Must(c.ListMachines(ctx)) {
		ports := map[string]string{"kubelet": "10250"}
		if util.IsControlPlaneMachine(&m) {
			maps.Copy(ports, map[string]string{"API server": "6443", "etcd": "2379", "etcd for peers": "2380", "supervisor": "9345"})
		}
		for program, port := range ports {
			out[m.Name+" "+program] = net.JoinHostPort(harness.InternalIP(&m), port)
		}
	}
	return out
}

// anyServer accepts every certificate: the checks look at certificates and tokens of the lab's own machines.
func anyServer() *tls.Config { return &tls.Config{InsecureSkipVerify: true} }

// servingCertificate returns the serial number and the hash of the key, "" if the program does not answer.
func servingCertificate(ctx context.Context, c *harness.Cluster, address string) (serial, key string) {
	ctx, cancel := context.WithTimeout(ctx, 2*harness.LookPeriod)
	defer cancel()
	conn, err := c.Run.Lab.DialContext(ctx, "tcp", address)
	if err != nil {
		return "", ""
	}
	defer func() { _ = conn.Close() }()
	config := anyServer()
	config.VerifyConnection = func(state tls.ConnectionState) error {
		leaf := state.PeerCertificates[0]
		serial, key = leaf.SerialNumber.Text(16), fmt.Sprintf("%.8x", sha256.Sum256(leaf.RawSubjectPublicKeyInfo))
		return nil
	}
	// etcd ends the handshake of a client without a certificate, after etcd has shown its own.
	_ = tls.Client(conn, config).HandshakeContext(ctx)
	return serial, key
}

func servingCertificates(ctx context.Context, c *harness.Cluster) map[string]string {
	out := map[string]string{}
	for name, address := range Listeners(ctx, c) {
		if serial, key := servingCertificate(ctx, c, address); serial != "" {
			out[name+": serial number"], out[name+": key"] = serial, key
		}
	}
	return out
}

func certificateFaults(ctx context.Context, c *harness.Cluster, before map[string]string) (faults []string, measured string) {
	now, programs, previous := servingCertificates(ctx, c), len(Listeners(ctx, c)), slices.Collect(maps.Values(before))
	if len(now) != 2*programs {
		harness.Require(fmt.Errorf("%d of %d processes show a certificate", len(now)/2, programs))
	}
	for _, name := range slices.Sorted(maps.Keys(now)) {
		if slices.Contains(previous, now[name]) {
			faults = append(faults, name+" is still "+now[name])
		}
	}
	return faults, fmt.Sprintf("serial numbers and keys of %d processes, before of %d", programs, len(before)/2)
}

// encrypted matches the provider and the name of the key at the beginning of a value in etcd.
var encrypted = regexp.MustCompile(`^k8s:enc:(\w+):v1:(.*?)(:\d\d:\d\d(Z|[+-]\d\d:\d\d))?:`)

// keyOf returns the provider and the key of a value in etcd. The names of RKE2's keys end with a time, which has colons.
func keyOf(value []byte) string {
	if found := encrypted.Find(value); found != nil {
		return string(found)
	}
	return plainText
}

const plainText = "plain text"

// storedKeys returns the key of each Secret in etcd's raw values.
func storedKeys(ctx context.Context, c *harness.Cluster) map[string]string {
	member := harness.Must(c.Etcd.Client(harness.InternalIP(c.Leader(ctx))))
	out := map[string]string{}
	for _, kv := range harness.Must(member.Get(ctx, "/registry/secrets/", clientv3.WithPrefix())).Kvs {
		out[string(kv.Key)] = keyOf(kv.Value)
	}
	return out
}

func keyFaults(ctx context.Context, c *harness.Cluster, before map[string]string) (faults []string, measured string) {
	now, previous := storedKeys(ctx, c), slices.Collect(maps.Values(before))
	for _, secret := range slices.Sorted(maps.Keys(now)) {
		if now[secret] == plainText || slices.Contains(previous, now[secret]) {
			faults = append(faults, secret+" has "+now[secret])
		}
	}
	keys := slices.Compact(slices.Sorted(maps.Values(now)))
	if len(keys) != 1 {
		faults = append(faults, harness.Count("keys", len(keys), 1))
	}
	return faults, fmt.Sprintf("%d Secrets have %v, before %v", len(now), keys, slices.Compact(slices.Sorted(maps.Values(before))))
}

// Token returns the password of the cluster's token.
func Token(ctx context.Context, c *harness.Cluster) map[string]string {
	secret := &corev1.Secret{}
	harness.Require(c.Run.Management.Get(ctx, client.ObjectKey{Namespace: harness.Namespace, Name: c.Spec.Name + "-token"}, secret), "read the token")
	return map[string]string{"password": PasswordOf(string(secret.Data["value"]))}
}

// askSupervisor returns the status of a request that the user, server or node, may make.
func askSupervisor(ctx context.Context, c *harness.Cluster, m *clusterv1.Machine, user, password string) int {
	path := map[string]string{"server": "/v1-rke2/encrypt/status", "node": "/v1-rke2/readyz"}[user]
	request := harness.Must(http.NewRequestWithContext(ctx, http.MethodGet, "https://"+net.JoinHostPort(harness.InternalIP(m), "9345")+path, nil))
	request.SetBasicAuth(user, password)
	transport := &http.Transport{DialContext: c.Run.Lab.DialContext, TLSClientConfig: anyServer(), DisableKeepAlives: true}
	response, err := transport.RoundTrip(request)
	harness.Require(err)
	_ = response.Body.Close()
	return response.StatusCode
}

func tokenFaults(ctx context.Context, c *harness.Cluster, before map[string]string) (faults []string, measured string) {
	servers, current := harness.Must(c.Servers(ctx)), Token(ctx, c)["password"]
	for _, m := range servers {
		for _, user := range []string{"server", "node"} {
			if status := askSupervisor(ctx, c, &m, user, before["password"]); status != http.StatusUnauthorized {
				faults = append(faults, fmt.Sprintf("%s answers %d to the previous token of the user %s", m.Name, status, user))
			}
		}
		if status := askSupervisor(ctx, c, &m, "server", current); status != http.StatusOK {
			faults = append(faults, fmt.Sprintf("%s answers %d to the new token", m.Name, status))
		}
	}
	return faults, fmt.Sprintf("401 for the previous token of both users, and 200 for the new token, wanted of %d servers", len(servers))
}

// KeptSecret is a Secret that no client writes again.
func KeptSecret() *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: harness.Namespace, Name: "kept"}, StringData: map[string]string{"written": "before"}}
}

// FollowSecrets reads Secrets through every server until the result is called.
func FollowSecrets(ctx context.Context, c *harness.Cluster) (end func() probe.SecretFigures) {
	harness.Require(client.IgnoreAlreadyExists(c.Workload.Create(ctx, KeptSecret())))
	ctx, stop := context.WithCancel(ctx)
	secrets := probe.FollowSecrets(ctx, c.Config, c.Machines.Addresses, KeptSecret().Name)
	return func() probe.SecretFigures {
		stop()
		return secrets.Figures()
	}
}

// CheckReadable records that no server has failed to decrypt a Secret. Each server must have decrypted some.
func CheckReadable(c *harness.Cluster, f probe.SecretFigures, servers int) {
	c.Run.Check("Secrets", "were readable through every server", len(f.Unreadable) == 0 && len(f.Read) >= servers,
		"reads %v, %d unanswered, %d unreadable %s", f.Read, f.Unanswered, len(f.Unreadable), harness.Some(f.Unreadable))
}

// CheckSecretKept records that the Secret from before all rotations has its content.
func CheckSecretKept(ctx context.Context, c *harness.Cluster, when string) {
	secret := &corev1.Secret{}
	err := c.Workload.Get(ctx, client.ObjectKeyFromObject(KeptSecret()), secret)
	c.Run.Check("Secret "+KeptSecret().Name, "has its content "+when, string(secret.Data["written"]) == "before", "error: %v", err)
}

// PasswordOf returns the part of a token that its short and its full format share.
func PasswordOf(token string) string { return token[strings.LastIndex(token, ":")+1:] }
