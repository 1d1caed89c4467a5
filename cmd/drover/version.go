package main

import (
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/drover-project/drover/internal/buildinfo"
)

func init() { metrics.Registry.MustRegister(buildinfo.Collector()) }
