package extension

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"k8s.io/utils/ptr"
	"sigs.k8s.io/cluster-api/api/runtime/catalog"
	hooksv1 "sigs.k8s.io/cluster-api/api/runtime/hooks/v1alpha1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/webhook"

	"github.com/drover-project/drover/internal/workload"
)

const (
	// hookTimeoutSeconds is the longest time that Cluster API waits for a hook. workTimeout leaves time for the response.
	hookTimeoutSeconds = 30
	workTimeout        = 25 * time.Second
	// maxRequest has room for six objects of the maximum size that etcd stores.
	maxRequest = 10 << 20
)

// register serves the hooks. Only KubeadmControlPlane calls CanUpdateMachine, and replaces its Machines without that hook.
func (e *Extension) register(server webhook.Server) {
	discovered := hooksv1.DiscoveryResponse{CommonResponse: success("")}
	add := func(hook, name string, handler http.Handler) {
		server.Register(path(hook, name), e.guarded(handler))
		discovered.Handlers = append(discovered.Handlers, hooksv1.ExtensionHandler{
			Name:           name,
			RequestHook:    hooksv1.GroupVersionHook{APIVersion: hooksv1.GroupVersion.String(), Hook: hook},
			TimeoutSeconds: ptr.To[int32](hookTimeoutSeconds),
			// With Ignore, a call that fails would count as a complete update, or as a reason to replace Machines.
			FailurePolicy: ptr.To(hooksv1.FailurePolicyFail),
		})
	}
	add("CanUpdateMachineSet", "can-update-machine-set", serve(e.Timeouts, e.canUpdateMachineSet))
	add("UpdateMachine", "update-machine", serve(e.Timeouts, e.updateMachine))
	server.Register(path("Discovery", ""), e.guarded(serve(e.Timeouts, func(context.Context, *hooksv1.DiscoveryRequest) hooksv1.DiscoveryResponse {
		return discovered
	})))
}

func path(hook, name string) string {
	return catalog.GVHToPath(catalog.GroupVersionHook{Group: hooksv1.GroupVersion.Group, Version: hooksv1.GroupVersion.Version, Hook: hook}, name)
}

func serve[Request, Response any](timeouts workload.Timeouts, answer func(context.Context, *Request) Response) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPost {
			http.Error(w, "hooks need the method POST", http.StatusMethodNotAllowed)
			return
		}
		var request Request
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxRequest)).Decode(&request); err != nil {
			// The error of the decoder could quote the request, which contains users' files.
			http.Error(w, "failed to read the request: the request is not the JSON of this hook, or is larger than 10 MiB", http.StatusBadRequest)
			return
		}
		ctx, cancel := context.WithTimeout(workload.WithTimeouts(r.Context(), timeouts), workTimeout)
		defer cancel()
		log := ctrl.Log.WithName("runtime-extension")
		w.Header().Set("Content-Type", "application/json")
		if err := json.NewEncoder(w).Encode(answer(ctrl.LoggerInto(ctx, log), &request)); err != nil {
			log.Error(err, "Failed to send the response of a hook", "path", r.URL.Path)
		}
	})
}

func success(message string) hooksv1.CommonResponse {
	return hooksv1.CommonResponse{Status: hooksv1.ResponseStatusSuccess, Message: message}
}

func failure(message string) hooksv1.CommonResponse {
	return hooksv1.CommonResponse{Status: hooksv1.ResponseStatusFailure, Message: message}
}
