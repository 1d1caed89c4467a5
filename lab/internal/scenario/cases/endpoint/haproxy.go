package endpoint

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
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// BehindHAProxy is the scenario haproxy.
var BehindHAProxy = harness.Scenario{
	Name: "haproxy",
	Purpose: "HAProxy runs with the configuration of the documentation while the only server is replaced. The health check finds " +
		"the API server that has lost its etcd.",
	Programs: map[string]string{"haproxy": "haproxy", "ip": "iproute2", "nsenter": "util-linux"},
	Pages:    []string{"docs/operate/load-balancers.md"},
	Play:     playHAProxy,
}

const (
	// balancersPage is relative to the directory of the lab's binaries.
	balancersPage = "../docs/operate/load-balancers.md"
	// statisticsPort is the port of HAProxy's command socket.
	statisticsPort = "9000"
)

// codeBlock returns the first block of code in a language.
func codeBlock(page []byte, language string) string {
	found := regexp.MustCompile("(?s)```" + language + "\n(.*?)```").FindSubmatch(page)
	if found == nil {
		harness.Require(fmt.Errorf("%s has no block of the language %s", balancersPage, language))
	}
	return string(found[1])
}

func playHAProxy(ctx context.Context, r *harness.Run) {
	page := harness.Must(os.ReadFile(filepath.Join(harness.Must(beside.Dir()), balancersPage)))
	s := harness.Spec{Name: "haproxy", Servers: 1, Workers: 1, Version: harness.VersionOld,
		MaxSurge: 1, DrainSeconds: 60, Balancer: harness.VirtualAddress}
	cluster, plane := s.ClusterObject().(*unstructured.Unstructured), s.PlaneObject().(*unstructured.Unstructured)
	harness.Create(ctx, r.Management, cluster, s.InfraCluster())
	var endpoint string
	harness.Require(r.WaitFor(ctx, "the endpoint", func(ctx context.Context) (bool, string, error) {
		err := r.Management.Get(ctx, s.Key(), cluster)
		endpoint, _, _ = unstructured.NestedString(cluster.Object, "spec", "controlPlaneEndpoint", "host")
		return endpoint != "", "not yet", err
	}))
	defer startHAProxy(ctx, r, endpoint, codeBlock(page, "haproxy"))()
	var additions harness.Fields
	harness.Require(yaml.Unmarshal([]byte(codeBlock(page, "yaml")), &additions))
	merge(plane.Object, additions)
	c := r.CreateFrom(ctx, s, append(s.WorkerObjects(), s.InfraTemplate("servers"), plane))
	c.WaitNodesSettled(ctx)
	checkAnonymous(ctx, c, "/readyz", http.StatusOK)
	checkAnonymous(ctx, c, "/version", http.StatusUnauthorized)
	c.CoverServers(ctx)
	c.StartClients(ctx)

	// A real infrastructure provider needs some time to delete a host.
	old := harness.Must(c.Servers(ctx))[0]
	host := harness.Object(harness.LabMachineKind, old.Spec.InfrastructureRef.Name, nil)
	c.Annotate(ctx, host, clusterv1.PausedAnnotation, "true")
	c.AskForUpgrade(ctx)
	r.WaitEvent(ctx, "the member of "+old.Name+" to be removed", timeline.Event{Kind: timeline.MemberGone, Node: old.Status.NodeRef.Name})
	checkMarkedDown(ctx, c, endpoint, &old)
	c.Annotate(ctx, host, clusterv1.PausedAnnotation, nil)
	c.End(ctx, harness.VersionNew)
	c.CheckReplaced(1)
}

// merge adds the fields of change to an object.
func merge(object, change harness.Fields) {
	for key, value := range change {
		below, nested := value.(harness.Fields)
		if existing, found := object[key].(harness.Fields); found && nested {
			merge(existing, below)
		} else {
			object[key] = value
		}
	}
}

// startHAProxy runs HAProxy at the endpoint, with the addresses of the lab instead of those of the example.
func startHAProxy(ctx context.Context, r *harness.Run, endpoint, example string) (stop func()) {
	r.Note("starting HAProxy at %s", endpoint)
	if output, err := harness.Must(r.Lab.Inside(ctx, "ip", "address", "add", endpoint+"/32", "dev", "lo")).CombinedOutput(); err != nil {
		harness.Require(fmt.Errorf("failed to add the address %s: %w: %s", endpoint, err, output))
	}
	config := fmt.Sprintf("global\n  maxconn 400\n  stats socket ipv4@%s level user\n", net.JoinHostPort(endpoint, statisticsPort)) +
		strings.NewReplacer("192.0.2.100", endpoint, "192.0.2.", "10.77.1.").Replace(example)
	file := filepath.Join(r.Dir, "haproxy.cfg")
	harness.Require(os.WriteFile(file, []byte(config), 0o600))
	log := harness.Must(os.Create(runfolder.Folder(r.Dir).Log("haproxy")))
	defer func() { _ = log.Close() }()
	if output, err := harness.Must(r.Lab.Inside(ctx, "haproxy", "-c", "-dW", "-f", file)).CombinedOutput(); err != nil {
		harness.Require(fmt.Errorf("HAProxy refuses the configuration: %w: %s", err, output))
	}
	ctx, cancel := context.WithCancel(ctx)
	cmd := harness.Must(r.Lab.Inside(ctx, "haproxy", "-db", "-f", file))
	cmd.Stdout, cmd.Stderr = log, log
	// HAProxy does not end with the processes of the lab.
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		cancel()
		harness.Require(err, "start HAProxy")
	}
	return func() {
		cancel()
		_ = cmd.Wait()
	}
}

// checkAnonymous records the status of a request without credentials.
func checkAnonymous(ctx context.Context, c *harness.Cluster, path string, want int) {
	config, status := rest.AnonymousClientConfig(c.Config), 0
	anonymous := harness.Must(rest.HTTPClientFor(config))
	harness.Require(c.Run.WaitFor(ctx, "an answer for "+path, func(ctx context.Context) (bool, string, error) {
		response, err := anonymous.Do(harness.Must(http.NewRequestWithContext(ctx, http.MethodGet, config.Host+path, nil)))
		if err != nil {
			return false, "", err
		}
		status = response.StatusCode
		return status < http.StatusInternalServerError, response.Status, response.Body.Close()
	}))
	c.Run.Check("API server", fmt.Sprintf("answers %d to an anonymous request for %s", want, path), status == want, "%d", status)
}

// checkMarkedDown records why HAProxy takes a server out of both ports. A cause on layer 7 means that the port was open.
func checkMarkedDown(ctx context.Context, c *harness.Cluster, endpoint string, m *clusterv1.Machine) {
	// The example numbers its servers by the end of their addresses.
	name, cause := "s"+strings.TrimPrefix(harness.InternalIP(m), "10.77.1."), ""
	harness.Require(c.Run.WaitFor(ctx, "HAProxy to mark "+m.Name+" down", func(ctx context.Context) (bool, string, error) {
		rows, err := haproxyStatistics(ctx, c.Run, endpoint)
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
	c.Run.Check("HAProxy", "takes out an API server that runs without etcd", strings.Contains(cause, "L7"), "%s", cause)
}

// haproxyStatistics returns the table of `show stat`, with the titles in the first row.
func haproxyStatistics(ctx context.Context, r *harness.Run, endpoint string) ([][]string, error) {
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
