package readonly

import (
	"fmt"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// NotServed returns the advice for an API server that lacks the CRDs of Cluster API or Drover.
func NotServed(host string, api schema.GroupVersion) string {
	return fmt.Sprintf("%s does not serve %s: check that the context is the management cluster, and that Drover is installed", host, api)
}
