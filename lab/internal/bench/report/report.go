// Package report writes the page docs/performance.md from measurements.
package report

import (
	"bytes"
	"cmp"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"text/tabwriter"
	"text/template"

	"github.com/drover-project/drover/lab/internal/bench"
)

const (
	pageFile = "performance.md"
	// dataFile contains the measurements, beside the page.
	dataFile = "performance.json"
)

//go:embed page.md.tmpl
var pageText string

var pageTemplate = template.Must(template.New(pageFile).Funcs(template.FuncMap{
	"number": number, "count": count, "memory": memory, "millicores": millicores,
}).Parse(pageText))

// Data contains all measurements.
type Data struct {
	Results []bench.Result `json:"results"`
}

// Add adds results to the data in a folder, in place of older results with the
// same program and size, and writes the page again. Without results, Add only writes the page again.
func Add(folder string, results ...bench.Result) error {
	data, err := read(folder)
	if err != nil {
		return err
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
	page, err := data.page()
	if err != nil {
		return err
	}
	for name, content := range map[string][]byte{pageFile: page, dataFile: append(text, '\n')} {
		if err := os.WriteFile(filepath.Join(folder, name), content, 0o644); err != nil { //nolint:gosec // a public page
			return fmt.Errorf("write the page: %w", err)
		}
	}
	return nil
}

// Print writes the comparison of one run, including the durations of a busy run. Without
// results of both programs, Print writes nothing.
func Print(w io.Writer, results []bench.Result) error {
	run := lastOf(Data{Results: results}.runs())
	if run == nil || run.KCP.Program == "" {
		return nil
	}
	text := "PHASE\tFIGURE\tDROVER\tKCP\tRATIO\n"
	for _, row := range run.rows() {
		text += fmt.Sprintf("%s\t%s\t%s\t%s\t%s\n", row.Phase, row.Name, number(row.Drover), number(row.KCP), row.Ratio())
	}
	if run.Busy() {
		text += "Other work shared the processors, so the durations are only approximate.\n"
	}
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	_, err := io.WriteString(table, text)
	return errors.Join(err, table.Flush())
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

func size(a, b bench.Result) int {
	return cmp.Or(cmp.Compare(a.Workers, b.Workers), cmp.Compare(a.Clusters, b.Clusters), cmp.Compare(a.Latency, b.Latency), cmp.Compare(servers(a), servers(b)))
}

// servers returns the number of real API servers of workload clusters.
func servers(r bench.Result) int {
	if r.Real {
		return r.Clusters
	}
	return 0
}

func order(a, b bench.Result) int { return cmp.Or(size(a, b), cmp.Compare(a.Program, b.Program)) }

func (d Data) page() ([]byte, error) {
	var text bytes.Buffer
	err := pageTemplate.Execute(&text, d)
	return text.Bytes(), err
}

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
