package main

import (
	"context"
	"errors"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/internal/workload"
)

// noKubeconfig records the call timeout of each attempt to connect.
type noKubeconfig struct {
	client.Reader
	calls []time.Duration
}

func (r *noKubeconfig) Get(ctx context.Context, _ client.ObjectKey, _ client.Object, _ ...client.GetOption) error {
	r.calls = append(r.calls, workload.TimeoutsOf(ctx).Call)
	return errors.New("down")
}

func (w *fixture) downForRestore(t *testing.T) {
	for name, tc := range map[string]struct {
		started, node bool
		flag, want    time.Duration
	}{
		"before the start":      {false, false, inspect.DefaultCall, inspect.DefaultCall},
		"after the start":       {true, false, inspect.DefaultCall, inspect.BriefCall},
		"with the flag":         {true, false, time.Minute, time.Minute},
		"the server has a Node": {true, true, inspect.DefaultCall, inspect.DefaultCall},
	} {
		g, s := NewWithT(t), w.session()
		secrets := &noKubeconfig{}
		s.Connector.Clusters = workload.New(workload.Kubeconfigs{Secrets: secrets})
		sc, err := s.Load(t.Context())
		g.Expect(err).NotTo(HaveOccurred())
		sc.Operation = &record.Operation{Name: "back"}
		if tc.started {
			sc.Operation.Record = &record.Record{Phase: record.Started}
			sc.ControlPlane.Annotations = map[string]string{controlplanev1.RestoreAnnotation: "back"}
			sc.Machines["m0"].Annotations = sc.ControlPlane.Annotations
		}
		if !tc.node {
			sc.Machines["m0"].Status.NodeRef.Name = ""
		}
		_, err = s.Observe(workload.WithTimeouts(t.Context(), workload.Timeouts{Dial: workload.DialTimeout, Call: tc.flag}), sc)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(secrets.calls).To(HaveEach(tc.want), name)
	}
}
