package report

import (
	"math"

	"github.com/drover-project/drover/lab/internal/bench"
)

// Bar is one bar of a chart.
type Bar struct {
	Label, Class string
	Value, Width float64
	Y            int
}

// Chart is a bar chart with one row for each program and size.
type Chart struct {
	Title  string
	Bars   []Bar
	Height int
}

const (
	rowHeight = 24
	barWidth  = 350
)

// chart returns the chart of the results with or without workers.
func (d Data) chart(title string, workers bool, value func(bench.Result) float64) Chart {
	c := Chart{Title: title, Height: 50}
	longest := 1e-9 // not 0, because values are divided by the longest
	for _, r := range d.Results {
		if (r.Workers > 0) != workers || value(r) == 0 {
			continue
		}
		label := bench.Programs[r.Program].Name + ", " + count(r.Clusters, "cluster")
		if workers {
			label = bench.Programs[r.Program].Name + ", " + count(r.Clusters*r.Workers, "worker")
		}
		c.Bars = append(c.Bars, Bar{Label: label, Class: r.Program, Value: value(r), Y: c.Height})
		c.Height += rowHeight
		longest = max(longest, value(r))
	}
	for i := range c.Bars {
		c.Bars[i].Width = math.Round(c.Bars[i].Value / longest * barWidth)
	}
	return c
}
