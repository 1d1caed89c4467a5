package gather

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/release"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/connect"
)

// serverAt is a connection to the API server at a URL, without a client for objects.
type serverAt string

func (serverAt) GetUncachedClient(context.Context, client.ObjectKey) (client.Client, error) {
	return nil, nil
}

func (url serverAt) GetRESTConfig(context.Context, client.ObjectKey) (*rest.Config, error) {
	return &rest.Config{Host: string(url)}, nil
}

func TestOnlyCgroupV2PassesTheCheckOfHosts(t *testing.T) {
	for reported, want := range map[string]struct {
		result  check.Result
		message string
	}{
		"2": {check.Passed, "no known demand"},
		"1": {check.Blocked, "does not start with cgroup v1"},
		"0": {check.Unknown, `Node a: the kubelet reports the cgroup version "0", which is neither 1 nor 2`},
		"3": {check.Unknown, `the cgroup version "3"`},
	} {
		t.Run(reported, func(t *testing.T) {
			g := NewWithT(t)
			kubelet := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				_, _ = fmt.Fprintln(w, "kubelet_cgroup_version", reported)
			}))
			defer kubelet.Close()
			cluster, err := workload.New(serverAt(kubelet.URL)).Connect(t.Context(), client.ObjectKey{Name: "prod"})
			g.Expect(err).NotTo(HaveOccurred())

			after := release.Node{Version: version.Version{Major: 1, Minor: 35, Patch: 7}, Facts: map[string][]string{
				release.Kernel: {"6.1.0"}, release.Runtime: {"containerd://2.1.4"}, release.AirGapped: {"false"},
			}}
			hosts := []check.Host{{Name: "a", Before: after.With(version.Version{Major: 1, Minor: 34, Patch: 9}), After: after, Unread: map[string]string{}}}
			r := &reader{cluster: &connect.Session{Workload: cluster}}
			r.learnCgroups(t.Context(), hosts)

			others := slices.DeleteFunc(check.Names(), func(name string) bool { return name == string(check.Hosts) })
			judged := check.Judge(check.Options{Target: after.Version, Skip: others}, check.Facts{Hosts: model.Known(hosts, time.Now())})
			g.Expect(judged.Checks).To(ContainElement(And(
				HaveField("Name", check.Hosts), HaveField("Result", want.result),
				HaveField("Findings", HaveExactElements(HaveField("Message", ContainSubstring(want.message)))),
			)))
		})
	}
}
