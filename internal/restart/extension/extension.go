// Package extension changes the workers of MachineDeployments in place, as a runtime extension of Cluster API.
//
// Cluster API asks CanUpdateMachineSet once for a pair of MachineSets. Cluster API then moves one Machine after the
// other to the new set, overwrites the specs of the Machine and its RKE2Config, and calls UpdateMachine until the
// update is complete. Cluster API does not move a Machine again before that, also if the user sets the
// MachineDeployment back.
//
// Every replica of the manager answers, not only the leader. So the hooks read without a cache, connect to workload
// clusters themselves, and write with optimistic locks. Without a client CA, the hooks do not authenticate their caller.
// So UpdateMachine takes only the name of the Machine from a request, and acts only if Cluster API has marked that Machine.
package extension

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/management/eventseries"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/workload"
)

// Extension answers Cluster API's in-place hooks.
type Extension struct {
	// Namespace and WatchFilter restrict the clusters, as for the controllers. Empty means all.
	Namespace, WatchFilter string
	// Settings configure the rendering of changes.
	Settings bootstrapdata.Settings
	// Timeouts limit the requests to workload clusters, and UserAgent identifies these requests.
	Timeouts  workload.Timeouts
	UserAgent string
	// ClientCAFile contains the CAs of the callers, in PEM. Empty means that the hooks answer every caller. The webhook
	// server needs the option RequestClientCertificate.
	ClientCAFile string
	// Now is the clock. Nil means the wall clock.
	Now func() time.Time

	// live has no cache.
	live     client.Client
	cached   client.Reader
	changer  *restart.Changer
	recorder events.EventRecorder
}

// SetupWithManager adds the hooks to the manager's webhook server, and the controller that records the states of hosts.
func (e *Extension) SetupWithManager(mgr ctrl.Manager) error {
	if e.ClientCAFile != "" {
		if _, err := e.clientCAs(); err != nil {
			return err
		}
	}
	var err error
	e.live, err = client.New(mgr.GetConfig(), client.Options{HTTPClient: mgr.GetHTTPClient(), Scheme: mgr.GetScheme(), Mapper: mgr.GetRESTMapper()})
	if err != nil {
		return fmt.Errorf("failed to create the client of the runtime extension: %w", err)
	}
	if e.Now == nil {
		e.Now = time.Now
	}
	e.cached = mgr.GetCache()
	e.recorder = eventseries.Recorder(mgr.GetEventRecorder("rke2-runtime-extension"), mgr.GetScheme())
	e.changer = &restart.Changer{
		Client: e.live, Live: e.live, Settings: e.Settings, Now: e.Now,
		Clusters: workload.New(workload.Kubeconfigs{Secrets: e.live, UserAgent: e.UserAgent}),
	}
	e.register(mgr.GetWebhookServer())
	return e.addKeeper(mgr)
}

// The reasons of the events on a MachineDeployment.
const (
	// blockedReason reports that the rollout of the workers in place waits. The note contains the cause.
	//
	// Warning event on: MachineDeployment.
	blockedReason = "InPlaceBlocked"
	// replacedReason reports that workers are replaced, because the change can't be made in place.
	//
	// Normal event on: MachineDeployment.
	replacedReason = "InPlaceNotPossible"
	// revertedReason reports that the host of a worker has reverted a change in place.
	//
	// Warning event on: MachineDeployment.
	revertedReason = "InPlaceReverted"
	// overriddenReason names the pods that a PodDisruptionBudget still protected when the drain of a worker timed out.
	//
	// Warning event on: MachineDeployment.
	overriddenReason = "InPlacePDBOverridden"
	// appliedReason reports that a worker was changed in place.
	//
	// Normal event on: MachineDeployment.
	appliedReason = "InPlaceApplied"
)

// event records an event on a MachineDeployment. The note is also the action, so that only equal events form a series.
func (e *Extension) event(d *deployment, kind, reason, note string) {
	e.recorder.Eventf(d.MachineDeployment, d.cluster, kind, reason, note, "%s", note)
}

// warn records an event that needs an operator, with its runbook.
func (e *Extension) warn(d *deployment, reason, text string) {
	e.event(d, corev1.EventTypeWarning, reason, eventseries.Note(text, model.SeeRunbook(model.RunbookWorkerWaits)))
}
