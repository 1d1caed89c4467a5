package controlplane

import (
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/verdict"
)

func TestDatabaseSeriesAreOfTheFullestMember(t *testing.T) {
	db := func(size, inUse, quota int64) model.Database {
		return model.Database{SizeBytes: size, InUseBytes: inUse, QuotaBytes: quota}
	}
	for name, test := range map[string]struct {
		databases                  []model.Database
		size, inUse, quota, alerts string
	}{
		"room":                   {[]model.Database{db(10, 5, 100), db(79, 6, 100), {}}, "79", "6", "100", ""},
		"one has the old quota":  {[]model.Database{db(90, 5, 400), db(80, 6, 100)}, "80", "6", "100", "AlmostFull"},
		"no quota":               {[]model.Database{db(90, 5, -1)}, "90", "5", "", ""},
		"no member has answered": {databases: []model.Database{{}}},
	} {
		t.Run(name, func(t *testing.T) {
			g, registry := NewWithT(t), prometheus.NewRegistry()
			s := model.Observation{Etcd: model.Etcd{Path: model.PortForward, Members: model.Known([]model.Member{}, time.Now())}}
			for _, d := range test.databases {
				s.Etcd.Members.Value = append(s.Etcd.Members.Value, model.Member{Name: "m", Answers: model.Known(true, time.Now()), Database: d})
			}
			newInstruments(registry).show(client.ObjectKey{Namespace: "demo", Name: "cp"}, s, model.Decision{}, verdict.Result{}, nil, nil)
			series := etcdSeries(g, registry, "demo")
			for metric, want := range map[string]string{"size": test.size, "in_use": test.inUse, "quota": test.quota} {
				g.Expect(series["drover_etcd_database_"+metric+`_bytes{name="cp",namespace="demo"}`]).To(Equal(want), metric)
			}
			t.Run("alerts", func(t *testing.T) { expectAlerts(t, series, strings.Fields(test.alerts)) })
		})
	}
}
