package soak

import (
	"bytes"
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/drover-project/drover/lab/internal/host"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/vip"
)

func TestRandomStepsRepeatAndCoverEveryOperation(t *testing.T) {
	drawn := map[step]bool{}
	for seed := range uint64(1000) {
		servers, restores := 1+2*int(seed%2), seed%3 == 0
		with := kinds{restores: restores, inPlace: seed%5 < 2, rotations: seed%7 < 3}
		steps := randomSteps(seed, servers, 8, with)
		again, err := parseSteps(stepsText(randomSteps(seed, servers, 8, with)))
		if err != nil || !slices.Equal(steps, again) {
			t.Fatalf("seed %d: %v, then %v: %v", seed, steps, again, err)
		}
		steps = slices.DeleteFunc(steps, func(s step) bool { return s.name == "wait" || s.name == "sleep" })
		if len(steps) != 8 || restores != contains(steps, "snapshot") || restores != contains(steps, "restore") || restores != contains(steps, restoreMistakes...) {
			t.Fatalf("seed %d: %v", seed, steps)
		}
		if with.rotations != contains(steps, "rotate") {
			t.Fatalf("seed %d: %v", seed, steps)
		}
		if begins := changesInPlace(steps[0].argument) && steps[1].isChange(); begins != with.inPlace || (!begins && contains(steps, "in-place", "setting")) {
			t.Fatalf("seed %d: %v", seed, steps)
		}
		for _, s := range steps {
			drawn[s], drawn[step{name: s.name}] = true, true
		}
	}
	for seed := range uint64(20) {
		steps := randomSteps(seed, 1, 5, kinds{site: true})
		if !contains(steps, "reboot-all") || !contains(steps, "restore-on-host") {
			t.Fatalf("seed %d: %v", seed, steps)
		}
		for _, s := range steps {
			drawn[s], drawn[step{name: s.name}] = true, true
		}
	}
	for seed := range uint64(50) {
		schedule := randomSteps(seed, 3, 8, kinds{windows: true})
		if !contains(schedule, "close-window") || !contains(schedule, "occupy") || !contains(schedule, "upgrade") {
			t.Fatalf("seed %d: %v", seed, schedule)
		}
		for _, s := range slices.Concat(randomSteps(seed, 3, 8, kinds{git: true}), schedule) {
			drawn[s], drawn[step{name: s.name}] = true, true
		}
	}
	for _, op := range operations {
		for _, argument := range append([]string{""}, op.arguments...) {
			if s := (step{op.name, argument}); op.weight > 0 && !drawn[s] {
				t.Errorf("%s is never drawn", s)
			}
		}
	}
}

func TestASeedKeepsItsSteps(t *testing.T) {
	const want = "delete-all sleep=10s bad=kubelet wait=voter revert cut=leader sleep=3s bad=etcd wait=created revert wait=settled bad=kubelet wait=voter revert"
	if got := stepsText(randomSteps(7, 3, 8, kinds{})); got != want {
		t.Errorf("got %s", got)
	}
}

func TestSeedsChooseEveryBalancer(t *testing.T) {
	chosen := map[string]bool{}
	s := soak{images: host.Images{vip.KubeVIPImage: "/kube-vip"}}
	for seed := range uint64(100) {
		chosen[randomBalancer(seed, s.balancers())] = true
	}
	if len(chosen) != len(soakBalancers)+1 {
		t.Errorf("got %v", chosen)
	}
}

func TestOnlyHighSeedsChooseAPool(t *testing.T) {
	chosen := map[string]bool{}
	for i := range uint64(100) {
		if got := randomPool(999_999 - i); got != noPool {
			t.Fatalf("seed %d has the pool %s", 999_999-i, got)
		}
		chosen[randomPool(1_000_000+i)] = true
	}
	if len(chosen) != len(cleanups) {
		t.Errorf("got %v", chosen)
	}
}

func TestEveryStepIsDocumented(t *testing.T) {
	page := string(harness.Must(os.ReadFile("../../../../docs/soak.md")))
	for _, op := range operations {
		if !strings.Contains(page, "`"+op.name+"`") && !strings.Contains(page, "`"+op.name+"=") {
			t.Errorf("docs/soak.md lacks the step %s", op.name)
		}
	}
}

func TestSoakExplainsItsFailures(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	for args, want := range map[string]string{
		"--servers=2":         "1 or 3",
		"--workers=3":         "between 0 and 2",
		"--play=workers=1":    "needs --workers",
		"--play=drift":        "needs --git",
		"--play=hold --minor": `"hold minor"`,
		"--steps=0":           "between 1 and",
		"--balancer=nlb":      "one of default, dropDeletedMachines",
		"--play=drop-all":     "needs --balancer dropDeletedMachines",
		"--play=upgrade":      "--balancer default",
		"--seed=7":            "--balancer " + randomBalancer(7, soakBalancers),
		"--balancer=kube-vip": "needs --image ghcr.io/kube-vip/kube-vip=BINARY",
		"--play=upgrade --balancer=checkOnlyPort": "--balancer checkOnlyPort",
		"--git --steps=3":                         "at least 4",
		"--git --play=upgrade":                    "--balancer default --git",
		"--pool=dirty":                            "one of off, wiped",
		"--pool=wiped --play=upgrade":             "--pool wiped",
		"--seed=1000007":                          "--pool " + randomPool(1000007),
		"--stall=1s":                              "at least 1m",
		"--manager=missing":                       "--manager",
		"--provider=missing":                      "--provider",
		"--html=missing/x.html":                   "--html",
		"--play=":                                 "empty",
		"--play=upgrde":                           "there are: upgrade",
		"--play=bad=proxy":                        "one of: apiserver",
		"--play=revert=now":                       "no argument",
		"--play=restore":                          "earlier step: snapshot",
		"--restores --steps=2":                    "at least 3",
		"--in-place --steps=1":                    "at least 2",
		"--play=rotate=keys":                      "one of: certificates",
		"--play=sleep=5":                          "positive duration",
		"--play=pause --seed=1":                   "[play seed]",
		"--seed=7 --servers=1":                    `seed 7: --servers 1 --play "` + stepsText(randomSteps(7, 1, 8, kinds{})),
	} {
		c := Command(func(context.Context, string, harness.Setup, func(string)) (harness.Lab, error) {
			return nil, errors.New("no lab")
		})
		c.SetArgs(strings.Fields(args))
		c.SetOut(&bytes.Buffer{})
		c.SetErr(&bytes.Buffer{})
		if err := c.Execute(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", args, err, want)
		}
	}
}
