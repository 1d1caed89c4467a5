package serve

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// Kind contains the admission functions of one kind.
type Kind[T client.Object] struct {
	// Empty returns an empty object.
	Empty func() T
	// Default sets defaults. Default is not called for objects that are being
	// deleted, and may be nil.
	Default func(T)
	// Keep makes the changes that depend on the stored object, which is empty for a new
	// object, and returns warnings. Keep may be nil.
	Keep func(stored, object T) finding.List
	// Same reports whether two specs differ only in their notation. A dry run of the topology
	// controller then returns the stored spec, because any difference rotates a template. Same may be nil.
	Same func(stored, object T) bool
	// Unowned are fields of the spec that Drover sets, and that must not conflict with a manifest.
	Unowned []string
	// Converted is true for a version that is not stored. The conversion omits empty values.
	Converted bool
	// Validate returns the errors and warnings about an object. stored is the
	// object before an update, nil for a new object. Validate may be nil.
	Validate func(stored, object T) finding.List
}

// Register registers the webhooks of a kind with the manager's webhook server,
// under the paths of controller-runtime.
func Register[T client.Object](mgr ctrl.Manager, kind Kind[T]) error {
	gvk, err := apiutil.GVKForObject(kind.Empty(), mgr.GetScheme())
	if err != nil {
		return fmt.Errorf("failed to register admission webhooks: %w", err)
	}
	server := mgr.GetWebhookServer()
	server.Register(Path("mutate", gvk), &admission.Webhook{Handler: &defaulter[T]{
		decoder: admission.NewDecoder(mgr.GetScheme()), empty: kind.Empty, set: kind.Default, keep: kind.Keep,
		same: kind.Same, unowned: kind.Unowned, converted: kind.Converted,
	}})
	if kind.Validate == nil {
		return nil
	}
	server.Register(Path("validate", gvk), admission.WithValidator[T](mgr.GetScheme(),
		&validator[T]{kind: gvk.GroupKind(), find: kind.Validate}))
	return nil
}

// Path returns the path of a webhook.
func Path(verb string, gvk schema.GroupVersionKind) string {
	return "/" + strings.Join([]string{verb, strings.ReplaceAll(gvk.Group, ".", "-"), gvk.Version, strings.ToLower(gvk.Kind)}, "-")
}
