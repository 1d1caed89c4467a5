package main

import (
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/spf13/pflag"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func init() {
	if os.Getenv("DROVER_PRINT_SURFACE") == "" {
		return
	}
	flags := pflag.NewFlagSet("drover", pflag.ContinueOnError)
	new(settings).addTo(flags)
	flags.VisitAll(func(f *pflag.Flag) { fmt.Println("flag drover --" + f.Name) })

	for _, rule := range append(plan.Rules(), plan.Rule{Name: plan.OneServerLeavesAtATime}, plan.Rule{Name: plan.Settled}) {
		fmt.Println("rule", rule.Name)
	}
	// The kind of an action is the reason of its event, and the label kind of drover_actions_total.
	for _, action := range model.Actions() {
		fmt.Println("event", model.KindOf(action))
	}

	// Gather would miss every metric that has no series yet.
	descriptions := make(chan *prometheus.Desc)
	go func() {
		metrics.Registry.(prometheus.Collector).Describe(descriptions)
		close(descriptions)
	}()
	parts := regexp.MustCompile(`fqName: "(drover_\w+)".*constLabels: \{(.*)\}, variableLabels: \{(.*)\}\}$`)
	value := regexp.MustCompile(`="[^"]*"`)
	for d := range descriptions {
		if match := parts.FindStringSubmatch(d.String()); match != nil {
			fmt.Println("metric", match[1])
			for _, label := range strings.FieldsFunc(value.ReplaceAllString(match[2], "")+","+match[3], func(r rune) bool { return r == ',' }) {
				fmt.Println("metric", match[1], "label", label)
			}
		}
	}
	os.Exit(0)
}
