// Package report writes the page docs/performance.md from measurements.
package report

import (
	"bytes"
	"cmp"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"text/template"

	"github.com/drover-project/drover/lab/internal/bench"
)

// dataFile contains the measurements, beside the page.
const dataFile = "performance.json"

//go:embed *.tmpl
var files embed.FS

var templates = template.Must(template.New("").Funcs(template.FuncMap{
	"number": number, "count": count, "memory": memory, "rest": func(r bench.Result) bench.Usage { return r.Phases[bench.Rest] },
}).ParseFS(files, "*.tmpl"))

// Data contains all measurements and the computer on which they were made.
type Data struct {
	Computer bench.Computer `json:"computer"`
	Results  []bench.Result `json:"results"`
}

// Add adds results to the data in a folder, in place of older results with the
// same program and size, and writes the page again. Results from another computer
// are removed. Without results, Add only writes the page again.
func Add(folder string, computer bench.Computer, results ...bench.Result) error {
	data, err := read(folder)
	if err != nil {
		return err
	}
	if len(results) > 0 {
		if data.Computer.Hardware != computer.Hardware {
			data.Results = nil
		}
		data.Computer = computer
	}
	for _, r := range results {
		data.Results = slices.DeleteFunc(data.Results, func(old bench.Result) bool { return order(old, r) == 0 })
		data.Results = append(data.Results, r)
	}
	slices.SortFunc(data.Results, order)
	text, err := json.MarshalIndent(data, "", "  ")
	if err != nil {
		return err
	}
	pages, err := data.pages()
	if err != nil {
		return err
	}
	pages[dataFile] = append(text, '\n')
	for name, content := range pages {
		if err := os.WriteFile(filepath.Join(folder, name), content, 0o644); err != nil { //nolint:gosec // a public page
			return fmt.Errorf("write the page: %w", err)
		}
	}
	return nil
}

func read(folder string) (Data, error) {
	data := Data{}
	text, err := os.ReadFile(filepath.Join(folder, dataFile))
	if errors.Is(err, fs.ErrNotExist) {
		return data, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &data)
	}
	if err != nil {
		return data, fmt.Errorf("read earlier measurements: %w", err)
	}
	return data, nil
}

func order(a, b bench.Result) int {
	return cmp.Or(cmp.Compare(a.Workers, b.Workers), cmp.Compare(a.Clusters, b.Clusters), cmp.Compare(a.Latency, b.Latency), cmp.Compare(a.Program, b.Program))
}

// pages returns the files of the page by their path.
func (d Data) pages() (map[string][]byte, error) {
	out := map[string][]byte{}
	for name, view := range map[string]struct {
		template string
		data     any
	}{
		"performance.md":                 {"page.md.tmpl", d},
		"images/performance-memory.svg":  {"chart.svg.tmpl", d.chart("Memory at rest, in MB", false, memory)},
		"images/performance-workers.svg": {"chart.svg.tmpl", d.chart("Memory at rest with workers, in MB", true, memory)},
		"images/performance-cpu.svg":     {"chart.svg.tmpl", d.chart("CPU time for one minute at rest, in seconds", false, func(r bench.Result) float64 { return r.Phases[bench.Rest].CPUPerMinute() })},
	} {
		var text bytes.Buffer
		if err := templates.ExecuteTemplate(&text, view.template, view.data); err != nil {
			return nil, err
		}
		out[name] = text.Bytes()
	}
	return out, nil
}

// memory returns the memory at rest in MB.
func memory(r bench.Result) float64 { return r.Phases[bench.Rest].Megabytes() }

// count returns a number with a noun, as in "2 clusters".
func count(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return strconv.Itoa(n) + " " + noun
}

// number formats a value with two or more significant digits.
func number(v float64) string {
	switch {
	case v == 0:
		return "0"
	case math.Abs(v) < 1:
		return strconv.FormatFloat(v, 'f', 2, 64)
	case math.Abs(v) < 10:
		return strconv.FormatFloat(v, 'f', 1, 64)
	default:
		return strconv.FormatFloat(v, 'f', 0, 64)
	}
}
