//go:build ui

package ui

import (
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/reporttest"
)

const day = 24 * time.Hour

// situations are the clusters that are not simply ready. The planner and the reporting code make their statuses.
var situations = map[string]struct {
	lasted time.Duration
	change func(*reporttest.Plane)
}{
	"stores/lisbon-02": {12 * time.Minute, func(p *reporttest.Plane) {
		p.Disconnect()
		p.Etcd.Leaderless = []string{p.Machines[0].NodeName}
	}},
	"shop/checkout-eu": {47 * time.Minute, func(p *reporttest.Plane) {
		drain(p, 2, "shop/cart-0: cannot evict pod as it would violate the pod's disruption budget.")
	}},
	"data/warehouse": {26 * time.Minute, func(p *reporttest.Plane) {
		p.Etcd.Members.Value[1].Answers = model.Fact[bool]{Known: true, Reason: "connection refused"}
	}},
	"platform/build-farm": {0, func(p *reporttest.Plane) { p.CertificatesExpire = p.Now.Add(11*day + 12*time.Hour) }},
	"payments/ledger-us": {2 * day, func(p *reporttest.Plane) {
		p.Outdate(3)
		p.ControlPlane.RolloutHeld = "end of the quarter"
	}},
	"shop/search-eu": {2 * time.Minute, func(p *reporttest.Plane) {
		rollOut(p, 3)
		p.Create("search-eu-k4n8s")
	}},
	"shop/catalog-us": {time.Minute, func(p *reporttest.Plane) {
		drain(p, 1, "shop/index-1: deletionTimestamp set, but still not removed from the Node")
	}},
	"data/streams": {time.Minute, func(p *reporttest.Plane) {
		rollOut(p, 1)
		p.ControlPlane.InPlace = model.InPlacePrefer
		p.Machines[0].Change = &model.Change{Step: model.StepSwitch, State: model.ChangeRunning, Desired: true}
	}},
	"platform/registry": {3 * time.Minute, func(p *reporttest.Plane) {
		p.ControlPlane.Replicas = 5
		p.Create("registry-c6p3x").InfrastructureReady = false
	}},
	"shop/checkout-us":   {58 * time.Minute, queue},
	"data/reports":       {58 * time.Minute, queue},
	"payments/ledger-eu": {5 * time.Hour, func(p *reporttest.Plane) { closeWindow(p, 3, "22:00 Europe/Berlin") }},
	"payments/cards":     {19 * time.Hour, func(p *reporttest.Plane) { closeWindow(p, 2, "02:00 UTC") }},
}

func rollOut(p *reporttest.Plane, outdated int) {
	p.Outdate(outdated)
	p.ControlPlane.Slot = model.SlotTaken
	p.Object.Annotations = map[string]string{controlplanev1.RolloutPlaceAnnotation: ""}
}

// drain has the message of Cluster API's Machine controller.
func drain(p *reporttest.Plane, outdated int, pod string) {
	rollOut(p, outdated)
	m := p.Replace(p.Cluster.Name+"-r8d5n", model.PhaseDraining)
	m.Detail = fmt.Sprintf("Drain not completed yet (started at %s):\n* Pod %s", p.Now.UTC().Format(time.RFC3339), pod)
}

func queue(p *reporttest.Plane) {
	p.Outdate(3)
	p.ControlPlane.Slot = model.SlotQueued
}

func closeWindow(p *reporttest.Plane, outdated int, clock string) {
	p.Outdate(outdated)
	opens := p.Now.Add(5 * day)
	p.ControlPlane.ClosedWindow = &model.ClosedWindow{OpensAt: opens, Opening: opens.Format("Monday 2006-01-02 ") + clock}
}

// samples returns 1,000 control planes.
func samples(now time.Time) []*controlplanev1.RKE2ControlPlane {
	keys := append(slices.Sorted(maps.Keys(situations)),
		"data/features", "data/notebooks", "payments/fraud", "payments/invoices", "platform/identity", "platform/logging", "shop/catalog-eu")
	towns := []string{"athens", "bergen", "cork", "dresden", "espoo", "ghent", "krakow", "lyon", "porto", "turin"}
	for i := 0; len(keys) < 1000; i++ {
		keys = append(keys, fmt.Sprintf("stores/%s-%02d", towns[i%len(towns)], 1+i/len(towns)))
	}
	var out []*controlplanev1.RKE2ControlPlane
	for _, key := range keys {
		namespace, name, _ := strings.Cut(key, "/")
		situation, special := situations[key]
		spread := time.Duration(crc32.ChecksumIEEE([]byte(key)))
		p := reporttest.Healthy(now.Add(-situation.lasted), namespace, name, name+"-7xk2p", name+"-b9wq4", name+"-m3hzt")
		p.CertificatesExpire = now.Add((120 + spread%240) * day)
		p.Workers = model.Workers{Desired: 2 + int(spread%11), Available: 2 + int(spread%11)}
		if special {
			situation.change(p)
		}
		p.After(situation.lasted)
		cp := p.Object
		cp.Kind = "RKE2ControlPlane"
		cp.Labels = map[string]string{"team": namespace}
		cp.Spec.MachineTemplate.Spec.InfrastructureRef = clusterv1.ContractVersionedObjectReference{APIGroup: "infrastructure.cluster.x-k8s.io", Kind: "LabMachineTemplate", Name: name}
		cp.Status.NewestSnapshot = &controlplanev1.NewestSnapshotStatus{File: "etcd-snapshot", TakenAt: metav1.NewTime(now.Add(-(5 + spread%340) * time.Minute))}
		if key == "data/reports" {
			cp.Annotations = map[string]string{controlplanev1.RolloutOrderAnnotation: "2"}
			cp.Status.Wave = &controlplanev1.WaveStatus{Revision: 1, Record: "{}"}
		}
		out = append(out, cp)
	}
	return out
}
