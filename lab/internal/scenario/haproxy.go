package scenario

import (
	"context"
	"encoding/csv"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/host/runfolder"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

var behindHAProxy = Scenario{
	Name: "haproxy",
	Purpose: "HAProxy runs with the configuration of the documentation while the only server is replaced. The health check finds " +
		"the API server that has lost its etcd.",
	Programs: map[string]string{"haproxy": "haproxy", "ip": "iproute2", "nsenter": "util-linux"},
	play:     playHAProxy,
}

const (
	// balancersPage is relative to the folder of the laboratory's programs.
	balancersPage = "../docs/operate/load-balancers.md"
	// statisticsPort is the port of HAProxy's command socket.
	statisticsPort = "9000"
)

// codeBlock returns the first block of code in a language.
func codeBlock(page []byte, language string) string {
	found := regexp.MustCompile("(?s)```" + language + "\n(.*?)```").FindSubmatch(page)
	if found == nil {
		require(fmt.Errorf("%s has no block of the language %s", balancersPage, language))
	}
	return string(found[1])
}

func playHAProxy(ctx context.Context, r *Run) {
	page := must(os.ReadFile(filepath.Join(must(beside.Dir()), balancersPage)))
	s := Spec{Name: "haproxy", Servers: 1, Workers: 1, Version: versionOld, MaxSurge: 1, DrainSeconds: 60, Balancer: VirtualAddress}
	cluster, plane := s.cluster().(*unstructured.Unstructured), s.controlPlane().(*unstructured.Unstructured)
	create(ctx, r.Management, cluster, s.infraCluster())
	var endpoint string
	require(r.WaitFor(ctx, "the endpoint", func(ctx context.Context) (bool, string, error) {
		err := r.Management.Get(ctx, s.key(), cluster)
		endpoint, _, _ = unstructured.NestedString(cluster.Object, "spec", "controlPlaneEndpoint", "host")
		return endpoint != "", "not yet", err
	}))
	defer r.startHAProxy(ctx, endpoint, codeBlock(page, "haproxy"))()
	var additions fields
	require(yaml.Unmarshal([]byte(codeBlock(page, "yaml")), &additions))
	merge(plane.Object, additions)
	c := r.createFrom(ctx, s, append(s.workerObjects(), s.infraTemplate("servers"), plane))
	c.waitNodesSettled(ctx)
	c.checkAnonymous(ctx, "/readyz", http.StatusOK)
	c.checkAnonymous(ctx, "/version", http.StatusUnauthorized)
	c.coverServers(ctx)
	c.startClients(ctx)

	// A real infrastructure provider needs some time to delete a host.
	old := must(c.servers(ctx))[0]
	host := object(labMachineKind, old.Spec.InfrastructureRef.Name, nil)
	c.annotate(ctx, host, clusterv1.PausedAnnotation, "true")
	c.askForUpgrade(ctx)
	r.waitEvent(ctx, "the member of "+old.Name+" to be removed", timeline.Event{Kind: timeline.MemberGone, Node: old.Status.NodeRef.Name})
	c.checkMarkedDown(ctx, endpoint, &old)
	c.annotate(ctx, host, clusterv1.PausedAnnotation, nil)
	c.end(ctx, versionNew)
	c.checkReplaced(1)
}

// merge adds the fields of change to an object.
func merge(object, change fields) {
	for key, value := range change {
		below, nested := value.(fields)
		if existing, found := object[key].(fields); found && nested {
			merge(existing, below)
		} else {
			object[key] = value
		}
	}
}

// startHAProxy runs HAProxy at the endpoint, with the addresses of the laboratory instead of those of the example.
func (r *Run) startHAProxy(ctx context.Context, endpoint, example string) (stop func()) {
	r.Note("starting HAProxy at %s", endpoint)
	if output, err := must(r.Lab.Inside(ctx, "ip", "address", "add", endpoint+"/32", "dev", "lo")).CombinedOutput(); err != nil {
		require(fmt.Errorf("failed to add the address %s: %w: %s", endpoint, err, output))
	}
	config := fmt.Sprintf("global\n  maxconn 400\n  stats socket ipv4@%s level user\n", net.JoinHostPort(endpoint, statisticsPort)) +
		strings.NewReplacer("192.0.2.100", endpoint, "192.0.2.", "10.77.1.").Replace(example)
	file := filepath.Join(r.dir, "haproxy.cfg")
	require(os.WriteFile(file, []byte(config), 0o600))
	log := must(os.Create(runfolder.Folder(r.dir).Log("haproxy")))
	defer func() { _ = log.Close() }()
	if output, err := must(r.Lab.Inside(ctx, "haproxy", "-c", "-dW", "-f", file)).CombinedOutput(); err != nil {
		require(fmt.Errorf("HAProxy refuses the configuration: %w: %s", err, output))
	}
	ctx, cancel := context.WithCancel(ctx)
	cmd := must(r.Lab.Inside(ctx, "haproxy", "-db", "-f", file))
	cmd.Stdout, cmd.Stderr = log, log
	// HAProxy does not end with the processes of the laboratory.
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		cancel()
		require(err, "start HAProxy")
	}
	return func() {
		cancel()
		_ = cmd.Wait()
	}
}

// checkAnonymous records the status of a request without credentials.
func (c *Cluster) checkAnonymous(ctx context.Context, path string, want int) {
	config, status := rest.AnonymousClientConfig(c.Config), 0
	anonymous := must(rest.HTTPClientFor(config))
	require(c.r.WaitFor(ctx, "an answer for "+path, func(ctx context.Context) (bool, string, error) {
		response, err := anonymous.Do(must(http.NewRequestWithContext(ctx, http.MethodGet, config.Host+path, nil)))
		if err != nil {
			return false, "", err
		}
		status = response.StatusCode
		return status < http.StatusInternalServerError, response.Status, response.Body.Close()
	}))
	c.r.Check("API server", fmt.Sprintf("answers %d to an anonymous request for %s", want, path), status == want, "%d", status)
}

// checkMarkedDown records why HAProxy takes a server out of both ports. A cause on layer 7 means that the port was open.
func (c *Cluster) checkMarkedDown(ctx context.Context, endpoint string, m *clusterv1.Machine) {
	// The example numbers its servers by the end of their addresses.
	name, cause := "s"+strings.TrimPrefix(internalIP(m), "10.77.1."), ""
	require(c.r.WaitFor(ctx, "HAProxy to mark "+m.Name+" down", func(ctx context.Context) (bool, string, error) {
		rows, err := c.r.haproxyStatistics(ctx, endpoint)
		down := 0
		for _, row := range rows {
			column := func(title string) string { return row[slices.Index(rows[0], title)] }
			if column("svname") == name && strings.HasPrefix(column("status"), "DOWN") {
				down++
				cause = strings.TrimSpace(cause + " " + column("check_status") + " " + column("check_code"))
			}
		}
		return down == 2, fmt.Sprintf("down for %d ports", down), err
	}))
	c.r.Check("HAProxy", "takes out an API server that runs without etcd", strings.Contains(cause, "L7"), "%s", cause)
}

// haproxyStatistics returns the table of `show stat`, with the titles in the first row.
func (r *Run) haproxyStatistics(ctx context.Context, endpoint string) ([][]string, error) {
	conn, err := r.Lab.DialContext(ctx, "tcp", net.JoinHostPort(endpoint, statisticsPort))
	if err != nil {
		return nil, err
	}
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	if _, err := io.WriteString(conn, "show stat\n"); err != nil {
		return nil, err
	}
	return csv.NewReader(conn).ReadAll()
}
