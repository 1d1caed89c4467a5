package scenario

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

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/probe"
)

// rotationSubject is what a rotation replaces, with the proof from outside.
type rotationSubject struct {
	// argument is the word of `kubectl drover rotate`, and what is the word of an RKE2Rotation.
	argument, what string
	// rounds is how often each server restarts.
	rounds int
	// look returns what the cluster uses now. A part that does not answer is left out.
	look func(c *Cluster, ctx context.Context) map[string]string
	// faults lists what a complete cluster still uses of the result of an earlier look, and describes what was seen.
	faults func(c *Cluster, ctx context.Context, before map[string]string) (faults []string, measured string)
}

var (
	certificates   = rotationSubject{"certificates", "Certificates", 1, (*Cluster).servingCertificates, (*Cluster).certificateFaults}
	encryptionKeys = rotationSubject{"encryption-keys", "EncryptionKeys", 3, (*Cluster).storedKeys, (*Cluster).keyFaults}
	joinToken      = rotationSubject{"token", "Token", 1, (*Cluster).token, (*Cluster).tokenFaults}
)

// checkRotated records that the cluster uses nothing of an earlier look.
func (c *Cluster) checkRotated(ctx context.Context, name string, s rotationSubject, before map[string]string) {
	var faults []string
	var measured string
	// Only a failed read is repeated: a completed rotation must have its result.
	c.waitNone(ctx, "the result of rotation "+name, func(ctx context.Context) []string {
		faults, measured = s.faults(c, ctx, before)
		return nil
	})
	c.r.checkNone("rotation "+name, "has replaced the "+s.argument, faults, "%s", measured)
}

// listeners returns the address of each program that serves a certificate, by Machine and program.
func (c *Cluster) listeners(ctx context.Context) map[string]string {
	out := map[string]string{}
	for _, m := range must(c.machines(ctx)) {
		ports := map[string]string{"kubelet": "10250"}
		if util.IsControlPlaneMachine(&m) {
			maps.Copy(ports, map[string]string{"API server": "6443", "etcd": "2379", "etcd for peers": "2380", "supervisor": "9345"})
		}
		for program, port := range ports {
			out[m.Name+" "+program] = net.JoinHostPort(internalIP(&m), port)
		}
	}
	return out
}

// anyServer accepts every certificate: the checks look at certificates and tokens of the laboratory's own machines.
func anyServer() *tls.Config { return &tls.Config{InsecureSkipVerify: true} }

// servingCertificate returns the serial number and the hash of the key, "" if the program does not answer.
func (c *Cluster) servingCertificate(ctx context.Context, address string) (serial, key string) {
	ctx, cancel := context.WithTimeout(ctx, 2*lookPeriod)
	defer cancel()
	conn, err := c.r.Lab.DialContext(ctx, "tcp", address)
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

func (c *Cluster) servingCertificates(ctx context.Context) map[string]string {
	out := map[string]string{}
	for name, address := range c.listeners(ctx) {
		if serial, key := c.servingCertificate(ctx, address); serial != "" {
			out[name+": serial number"], out[name+": key"] = serial, key
		}
	}
	return out
}

func (c *Cluster) certificateFaults(ctx context.Context, before map[string]string) (faults []string, measured string) {
	now, programs, former := c.servingCertificates(ctx), len(c.listeners(ctx)), slices.Collect(maps.Values(before))
	if len(now) != 2*programs {
		require(fmt.Errorf("%d of %d programs show a certificate", len(now)/2, programs))
	}
	for _, name := range slices.Sorted(maps.Keys(now)) {
		if slices.Contains(former, now[name]) {
			faults = append(faults, name+" is still "+now[name])
		}
	}
	return faults, fmt.Sprintf("serial numbers and keys of %d programs, before of %d", programs, len(before)/2)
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
func (c *Cluster) storedKeys(ctx context.Context) map[string]string {
	member := must(c.Etcd.Client(internalIP(c.leader(ctx))))
	out := map[string]string{}
	for _, kv := range must(member.Get(ctx, "/registry/secrets/", clientv3.WithPrefix())).Kvs {
		out[string(kv.Key)] = keyOf(kv.Value)
	}
	return out
}

func (c *Cluster) keyFaults(ctx context.Context, before map[string]string) (faults []string, measured string) {
	now, former := c.storedKeys(ctx), slices.Collect(maps.Values(before))
	for _, secret := range slices.Sorted(maps.Keys(now)) {
		if now[secret] == plainText || slices.Contains(former, now[secret]) {
			faults = append(faults, secret+" has "+now[secret])
		}
	}
	keys := slices.Compact(slices.Sorted(maps.Values(now)))
	if len(keys) != 1 {
		faults = append(faults, count("keys", len(keys), 1))
	}
	return faults, fmt.Sprintf("%d Secrets have %v, before %v", len(now), keys, slices.Compact(slices.Sorted(maps.Values(before))))
}

// token returns the password of the cluster's token.
func (c *Cluster) token(ctx context.Context) map[string]string {
	secret := &corev1.Secret{}
	require(c.r.Management.Get(ctx, client.ObjectKey{Namespace: namespace, Name: c.Spec.Name + "-token"}, secret), "read the token")
	return map[string]string{"password": passwordOf(string(secret.Data["value"]))}
}

// askSupervisor returns the status of a request that the user, server or node, may make.
func (c *Cluster) askSupervisor(ctx context.Context, m *clusterv1.Machine, user, password string) int {
	path := map[string]string{"server": "/v1-rke2/encrypt/status", "node": "/v1-rke2/readyz"}[user]
	request := must(http.NewRequestWithContext(ctx, http.MethodGet, "https://"+net.JoinHostPort(internalIP(m), "9345")+path, nil))
	request.SetBasicAuth(user, password)
	transport := &http.Transport{DialContext: c.r.Lab.DialContext, TLSClientConfig: anyServer(), DisableKeepAlives: true}
	response, err := transport.RoundTrip(request)
	require(err)
	_ = response.Body.Close()
	return response.StatusCode
}

func (c *Cluster) tokenFaults(ctx context.Context, before map[string]string) (faults []string, measured string) {
	servers, current := must(c.servers(ctx)), c.token(ctx)["password"]
	for _, m := range servers {
		for _, user := range []string{"server", "node"} {
			if status := c.askSupervisor(ctx, &m, user, before["password"]); status != http.StatusUnauthorized {
				faults = append(faults, fmt.Sprintf("%s answers %d to the former token of the user %s", m.Name, status, user))
			}
		}
		if status := c.askSupervisor(ctx, &m, "server", current); status != http.StatusOK {
			faults = append(faults, fmt.Sprintf("%s answers %d to the new token", m.Name, status))
		}
	}
	return faults, fmt.Sprintf("401 for the former token of both users, and 200 for the new token, wanted of %d servers", len(servers))
}

// keptSecret is a Secret that no client writes again.
func keptSecret() *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "kept"}, StringData: map[string]string{"written": "before"}}
}

// followSecrets reads Secrets through every server until the result is called.
func (c *Cluster) followSecrets(ctx context.Context) (end func() probe.SecretFigures) {
	require(client.IgnoreAlreadyExists(c.Workload.Create(ctx, keptSecret())))
	ctx, stop := context.WithCancel(ctx)
	secrets := probe.FollowSecrets(ctx, c.Config, c.Machines.Addresses, keptSecret().Name)
	return func() probe.SecretFigures {
		stop()
		return secrets.Figures()
	}
}

// checkReadable records that no server has failed to decrypt a Secret. Each server must have decrypted some.
func (c *Cluster) checkReadable(f probe.SecretFigures, servers int) {
	c.r.Check("Secrets", "were readable through every server", len(f.Unreadable) == 0 && len(f.Read) >= servers,
		"reads %v, %d unanswered, %d unreadable %s", f.Read, f.Unanswered, len(f.Unreadable), some(f.Unreadable))
}

// checkSecretKept records that the Secret from before all rotations has its content.
func (c *Cluster) checkSecretKept(ctx context.Context, when string) {
	secret := &corev1.Secret{}
	err := c.Workload.Get(ctx, client.ObjectKeyFromObject(keptSecret()), secret)
	c.r.Check("Secret "+keptSecret().Name, "has its content "+when, string(secret.Data["written"]) == "before", "error: %v", err)
}
