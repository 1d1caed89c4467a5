package fleet

import (
	"maps"
	"net/http"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apiserver/pkg/endpoints/request"
)

// coreAgent is a part of the user agent of Cluster API's core manager.
const coreAgent = "cluster-api-controller-manager"

// requests counts the requests to all clusters. The zero value is ready to use.
type requests struct {
	mu     sync.Mutex
	probes int
	others map[string]int
}

// Requests returns the number of health probes since the start, and that of all other requests by kind, as in "list
// nodes". The requests of Cluster API's core manager do not count. The metrics of client-go are no substitute, because
// port-forwards are missing there.
func (f *Fleet) Requests() (probes int, others map[string]int) {
	f.requests.mu.Lock()
	defer f.requests.mu.Unlock()
	return f.requests.probes, maps.Clone(f.requests.others)
}

func (c *requests) count(r *http.Request) {
	if strings.Contains(r.UserAgent(), coreAgent) {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if r.URL.Path == "/" {
		c.probes++
		return
	}
	if c.others == nil {
		c.others = map[string]int{}
	}
	c.others[kindOf(r)]++
}

var paths = request.RequestInfoFactory{APIPrefixes: sets.NewString("api", "apis"), GrouplessAPIPrefixes: sets.NewString("api")}

func isAboutObjects(r *http.Request) bool {
	info, err := paths.NewRequestInfo(r)
	return err == nil && info.IsResourceRequest
}

func kindOf(r *http.Request) string {
	info, err := paths.NewRequestInfo(r)
	switch {
	case err != nil || !info.IsResourceRequest:
		return "other"
	case info.Subresource == "portforward":
		return "port-forward"
	default:
		return info.Verb + " " + info.Resource
	}
}
