// Package supervisor sends requests to RKE2's supervisor, which every server
// runs on port 9345. The supervisor can respond even if the kubelet and the API
// server do not.
package supervisor

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/etcd"
)

// maxBytes is the maximum size of a response.
const maxBytes = 1 << 20

// URL returns the URL of a server's supervisor.
func URL(host string) string {
	return "https://" + address.WithPort(host, scope.RegistrationPort)
}

// Ping checks whether the supervisor at a URL responds. The request needs no
// credentials. The server's certificate must be signed by the CA, which
// is in PEM format.
func Ping(ctx context.Context, url string, ca []byte) error {
	_, err := get(ctx, url+"/ping", ca, "")
	return err
}

// Members requests etcd's member list from the supervisor at a URL. token is the
// join token of servers, and no error contains any part of the token. RKE2
// returns a linearizable list from its own member (GET /db/info in k3s), and
// status 500 after 2 seconds.
func Members(ctx context.Context, url string, ca []byte, token string) ([]etcd.Member, error) {
	password, err := secrets.Password(token)
	if err != nil {
		return nil, err
	}
	body, err := get(ctx, url+"/db/info", ca, password)
	if err != nil {
		return nil, err
	}
	var info struct {
		Members []etcdserverpb.Member `json:"members"`
	}
	if err := json.Unmarshal(body, &info); err != nil {
		return nil, fmt.Errorf("failed to parse the member list of the supervisor: %w", err)
	}
	if len(info.Members) > workload.MostServers {
		return nil, etcd.ErrManyMembers
	}
	out := make([]etcd.Member, 0, len(info.Members))
	for i := range info.Members {
		m := &info.Members[i]
		if m.ID == 0 {
			return nil, errors.New("the supervisor returned a member without an ID")
		}
		out = append(out, etcd.Member{ID: m.ID, Name: m.Name, PeerURLs: m.PeerURLs, ClientURLs: m.ClientURLs, Learner: m.IsLearner})
	}
	if len(out) == 0 {
		return nil, errors.New("the supervisor returned an empty member list")
	}
	return out, nil
}

// EtcdCAs requests the CAs of etcd from the
// supervisor at a URL: the CA for clients and servers, and the CA
// for peers. The results are secret, and no error contains any part of them.
//
// RKE2 returns these files to every server that joins, with the names of k3s's
// ControlRuntimeBootstrap (GET /v1-rke2/server-bootstrap in k3s's
// pkg/bootstrap).
func EtcdCAs(ctx context.Context, url string, ca []byte, token string) (clients, peers secrets.CAPair, err error) {
	password, err := secrets.Password(token)
	if err != nil {
		return clients, peers, err
	}
	body, err := get(ctx, url+"/v1-rke2/server-bootstrap", ca, password)
	if err != nil {
		return clients, peers, err
	}
	type file struct{ Content []byte }
	var files struct {
		ETCDServerCA, ETCDServerCAKey, ETCDPeerCA, ETCDPeerCAKey file
	}
	if err := json.Unmarshal(body, &files); err != nil {
		return clients, peers, errors.New("the supervisor returned invalid bootstrap data") // the cause could quote the data
	}
	clients = secrets.CAPair{Cert: files.ETCDServerCA.Content, Key: files.ETCDServerCAKey.Content}
	peers = secrets.CAPair{Cert: files.ETCDPeerCA.Content, Key: files.ETCDPeerCAKey.Content}
	for name, pair := range map[string]secrets.CAPair{"clients": clients, "members": peers} {
		if problem := pair.Problem(time.Now()); problem != "" {
			return secrets.CAPair{}, secrets.CAPair{}, fmt.Errorf("the supervisor returned an invalid CA for etcd's %s: %s", name, problem)
		}
	}
	return clients, peers, nil
}

func get(ctx context.Context, url string, ca []byte, password string) ([]byte, error) {
	roots, err := secrets.Pool(ca)
	if err != nil {
		return nil, err
	}
	timeouts := workload.TimeoutsOf(ctx)
	ctx, cancel := context.WithTimeout(ctx, timeouts.Total())
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, fmt.Errorf("request to the supervisor: %w", err)
	}
	if password != "" {
		request.SetBasicAuth(secrets.ServerUser, password)
	}
	transport := &http.Transport{
		DialContext: (&net.Dialer{Timeout: timeouts.TCP()}).DialContext, TLSHandshakeTimeout: timeouts.Dial - timeouts.TCP(), ResponseHeaderTimeout: timeouts.Call,
		TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}, DisableKeepAlives: true, MaxResponseHeaderBytes: maxBytes,
	}
	response, err := (&http.Client{Transport: transport}).Do(request)
	if err != nil {
		return nil, fmt.Errorf("request to the supervisor: %w", err)
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return nil, &StatusError{Code: response.StatusCode}
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, maxBytes))
	if err != nil {
		return nil, fmt.Errorf("request to the supervisor: %w", err)
	}
	return body, nil
}
