package record_test

import (
	"cmp"
	"context"
	"fmt"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/test/support/clustertest"
)

func request() *controlplanev1.RKE2Restore {
	return &controlplanev1.RKE2Restore{
		ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: "back", UID: "this"},
		Spec:       controlplanev1.RKE2RestoreSpec{ClusterName: "c", Source: controlplanev1.RestoreSource{File: "a"}},
	}
}

// The phase of a request for each combination of states that a user, a tool or a crash
// can leave behind.
func TestState(t *testing.T) {
	const firstFormat = `{"copy":"restore-back-0123456789abcdef","takenAt":"2026-01-01T21:04:05Z","sizeBytes":1,"revision":2`
	rec := func(phase, source, uid string) string {
		return fmt.Sprintf(`{"cluster":"c","phase":%q,"source":%q,"request":%q,"copy":"x"}`, phase, source, uid)
	}
	for name, c := range map[string]struct {
		file                        string
		rec                         string
		named, machine, noMachines  bool
		listed                      record.Phase
		listedSource                string
		showsCompleted, nameIsTaken bool
		want                        record.Phase
	}{
		"nothing":                                {want: record.Requested},
		"verified":                               {rec: rec("Verified", "file:a", "this"), want: record.Verified},
		"verified for a deleted object":          {rec: rec("Verified", "file:a", "previous"), want: record.Requested},
		"verified for another source":            {rec: rec("Verified", "file:b", "previous"), want: record.Requested},
		"canceled":                               {rec: rec("Canceled", "file:a", "this"), want: record.Requested},
		"a crash within the start":               {rec: rec("Started", "file:a", "this"), want: record.Verified},
		"a crash within the start, and a cancel": {rec: rec("Started", "file:a", "previous"), want: record.Requested},
		"started":                                {rec: rec("Started", "file:a", "this"), named: true, want: record.Started},
		"started, and all else is lost":          {rec: rec("Started", "file:a", "previous"), noMachines: true, want: record.Verified},
		"first format, another file":             {rec: firstFormat + `,"completed":true}`, file: "a-1765950000", want: record.Refused, nameIsTaken: true},
		"first format, started for another file": {rec: firstFormat + "}", file: "a-1765950000", named: true, want: record.Refused, nameIsTaken: true},
		"first format, the same file":            {rec: firstFormat + "}", file: "a-1767301445", named: true, want: record.Started},
		"started and moved":                      {rec: rec("Started", "file:a", "previous"), named: true, want: record.Started},
		"started, and the annotations are lost":  {rec: rec("Started", "file:a", "this"), machine: true, want: record.Started},
		"started for another source":             {rec: rec("Started", "file:b", "previous"), named: true, want: record.Refused, nameIsTaken: true},
		"started, and the record is lost":        {named: true, want: record.Refused},
		"only a Machine remembers":               {machine: true, want: record.Refused},
		"nothing is left to delete":              {named: true, noMachines: true, want: record.Requested},
		"completed":                              {rec: rec("Completed", "file:a", "previous"), want: record.Completed},
		"completed for another source":           {rec: rec("Completed", "newestMember", "previous"), want: record.Refused, nameIsTaken: true},
		"completed for another cluster":          {rec: `{"cluster":"d","phase":"Completed","source":"file:a"}`, want: record.Refused, nameIsTaken: true},
		"only the list remembers":                {listed: record.Completed, listedSource: "file:a", named: true, noMachines: true, want: record.Completed},
		"the list has another source":            {listed: record.Completed, listedSource: "file:b", want: record.Refused, nameIsTaken: true},
		"an old backup of the record":            {rec: rec("Started", "file:a", "this"), named: true, listed: record.Completed, want: record.Completed},
		"only the status remembers":              {showsCompleted: true, named: true, noMachines: true, want: record.Completed},
		"another Secret has the name":            {rec: "password", want: record.Refused, nameIsTaken: true},
		"first format, verified":                 {rec: firstFormat + "}", want: record.Requested},
		"first format, started":                  {rec: firstFormat + "}", named: true, want: record.Started},
		"first format, completed":                {rec: firstFormat + `,"completed":true}`, named: true, want: record.Completed},
	} {
		t.Run(name, func(t *testing.T) {
			g, w, object := NewWithT(t), clustertest.New(t, 0), request()
			object.Spec.Source.File = cmp.Or(c.file, "a")
			if !c.noMachines {
				w.AddServer(0)
			}
			s := w.Scope().Subject()
			if c.rec != "" {
				w.AddSecret("back-restore", map[string][]byte{"record": []byte(c.rec)})
			}
			if c.named {
				s.ControlPlane.Annotations = map[string]string{controlplanev1.RestoreAnnotation: "back"}
			}
			if c.machine {
				s.Machines["m0"].Annotations[controlplanev1.RestoreAnnotation] = "back"
			}
			if c.listed != "" {
				record.Restores.ListEnd(s.ControlPlane, "back", c.listedSource, c.listed)
			}
			if c.showsCompleted {
				object.Status.Conditions = []metav1.Condition{{Type: controlplanev1.RestoreCompletedCondition, Status: metav1.ConditionTrue}}
			}
			o, err := s.State(t.Context(), w.Management, "back", record.RequestOf(object))
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(o.Phase()).To(Equal(c.want))
			g.Expect(o.NameTaken).To(Equal(c.nameIsTaken))
		})
	}
}

// An operator sees a restore without the permission to read Secrets. An action is refused if
// the object or the record has changed. A restore that has started continues without its object.
func TestFind(t *testing.T) {
	g, w, object := NewWithT(t), clustertest.New(t, 0), request()
	s := w.Scope().Subject()
	find := func(r client.Reader) *record.Operation {
		found, err := s.Find(t.Context(), r, r)
		g.Expect(err).NotTo(HaveOccurred())
		return found
	}
	changed := func(o *record.Operation) string {
		text, _, err := o.Changed(t.Context(), w.Management, clustertest.Namespace)
		g.Expect(err).NotTo(HaveOccurred())
		return text
	}
	rec := &record.Record{Source: "file:a", Request: "this", Data: record.Data{Copy: "x", TakenAt: time.Unix(1, 0)}}
	save := func(phase record.Phase) {
		rec.Phase = phase
		g.Expect(rec.Save(t.Context(), w.Management, w.Cluster, "back")).Error().NotTo(HaveOccurred())
	}
	g.Expect(find(w.Management)).To(BeNil())
	w.Create(w.Management, object)
	g.Expect(find(w.Management).Phase()).To(Equal(record.Requested))

	save(record.Verified)
	object.Status.Conditions = []metav1.Condition{{Type: controlplanev1.SnapshotVerifiedCondition, Status: metav1.ConditionTrue, Reason: "Verified", LastTransitionTime: metav1.Now()}}
	object.Status.Snapshot.Version = "v1.36.3+rke2r1"
	g.Expect(w.Management.Status().Update(t.Context(), object)).To(Succeed())
	operator := interceptor.NewClient(w.Management, interceptor.Funcs{Get: func(_ context.Context, _ client.WithWatch, key client.ObjectKey, _ client.Object, _ ...client.GetOption) error {
		return apierrors.NewForbidden(corev1.Resource("secrets"), key.Name, nil)
	}})
	g.Expect(find(operator).Record.Version).To(Equal("v1.36.3+rke2r1"))

	seen := find(w.Management)
	g.Expect(changed(seen)).To(BeEmpty())
	save(record.Started)
	g.Expect(changed(seen)).NotTo(BeEmpty())
	seen = find(w.Management)
	g.Expect(w.Management.Delete(t.Context(), object)).To(Succeed())
	g.Expect(changed(seen)).NotTo(BeEmpty())

	s.ControlPlane.Annotations = map[string]string{controlplanev1.RestoreAnnotation: "back"}
	g.Expect(find(w.Management).Phase()).To(Equal(record.Started))
	save(record.Completed)
	g.Expect(find(w.Management)).To(BeNil())
}

// A move has created the older request last.
func TestQueueKeepsItsOrderInAMove(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	for i, name := range []string{"a-younger", "b-older"} {
		object := request()
		object.Name, object.CreationTimestamp = name, metav1.Unix(int64(1000+i), 0)
		object.Annotations = map[string]string{controlplanev1.CreatedAtAnnotation: time.Unix(int64(100-i), 0).Format(time.RFC3339)}
		w.Create(w.Management, object)
	}
	g.Expect(w.Scope().Subject().Find(t.Context(), w.Management, w.Management)).To(HaveField("Name", "b-older"))
}
