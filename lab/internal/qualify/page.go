package qualify

import (
	"bytes"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"text/template"
)

// The files that have the stored result, relative to the root of the checkout.
const (
	ResultFile = "docs/tested.json"
	pageFile   = "docs/tested.md"
	readmeFile = "README.md"
)

//go:embed tested.md.tmpl
var pageTemplate string

// inReadme matches the line of the README that states the result.
var inReadme = regexp.MustCompile(`.*` + readmeMark)

const readmeMark = `<!-- from docs/tested.json -->`

// Publish stores the result in the current directory, with its page and its sentence in the README.
func (r *Result) Publish() error {
	if err := r.Write(ResultFile); err != nil {
		return err
	}
	page, pageErr := r.page()
	readme, readmeErr := r.readme()
	if err := errors.Join(pageErr, readmeErr); err != nil {
		return err
	}
	return errors.Join(replaceFile(pageFile, page), replaceFile(readmeFile, readme))
}

func (r *Result) readme() ([]byte, error) {
	text, err := os.ReadFile(readmeFile)
	if err != nil {
		return nil, err
	}
	if !inReadme.Match(text) {
		return nil, fmt.Errorf("%s has no line that ends with %s", readmeFile, readmeMark)
	}
	return inReadme.ReplaceAllLiteral(text, []byte(r.sentence("[checks]("+pageFile+")")+" "+readmeMark)), nil
}

func (r *Result) sentence(checks string) string {
	product := "The product of commit " + r.Commit
	if r.Commit == "" {
		product = "A product with uncommitted changes"
	}
	if len(r.Having(Passed)) == len(r.Records) {
		return fmt.Sprintf("%s has passed all %d %s.", product, len(r.Records), checks)
	}
	return fmt.Sprintf("%s has this result in %d %s: %s.", product, len(r.Records), checks, r.Totals())
}

func (r *Result) page() ([]byte, error) {
	t, err := template.New(pageFile).Funcs(template.FuncMap{
		"sentence": r.sentence, "counts": r.counts, "names": names, "byReason": byReason, "text": plainText.Replace,
		"origins": func() []string { return r.distinct(func(a Attempt) []string { return a.With }) },
		"days":    r.days, "users": r.users,
		"commits": func() []string { return r.distinct(func(a Attempt) []string { return strings.Fields(a.Commit) }) },
	}).Parse(pageTemplate)
	if err != nil {
		return nil, err
	}
	var page bytes.Buffer
	err = t.Execute(&page, r)
	return page.Bytes(), err
}

// plainText keeps a text in its item of a list, and from being read as HTML.
var plainText = strings.NewReplacer("<", "&lt;", "\n", " ")

// counts returns the cells of a group in the table of the page.
func (r *Result) counts(group string) string {
	var cells []string
	for _, o := range []Outcome{Passed, Flaky, Failed, NotRun} {
		records := slices.DeleteFunc(r.Having(o), func(record *Record) bool { return groupOf(record.Name) != group })
		cells = append(cells, fmt.Sprint(len(records)))
	}
	return strings.Join(cells, " | ")
}

// days returns the first and the last day of the attempts.
func (r *Result) days() string {
	dates := r.distinct(func(a Attempt) []string { return []string{a.Date} })
	if len(dates) < 2 {
		return strings.Join(dates, "")
	}
	return dates[0] + " to " + dates[len(dates)-1]
}

// users returns the checks that have an input: their names, or their number if there are many.
func (r *Result) users(input string) string {
	const mostNames = 4
	records := slices.DeleteFunc(slices.Clone(r.Records), func(record *Record) bool { return !slices.Contains(record.Inputs, input) })
	if len(records) > mostNames {
		return fmt.Sprint(len(records), " checks")
	}
	return names(records)
}

// distinct returns the sorted values of all attempts with the present inputs.
func (r *Result) distinct(of func(Attempt) []string) []string {
	var values []string
	for _, record := range r.Records {
		for _, a := range record.Attempts {
			if a.Digest == record.Digest {
				values = append(values, of(a)...)
			}
		}
	}
	slices.Sort(values)
	return slices.Compact(values)
}

func byReason(records []*Record) map[string][]*Record {
	reasons := map[string][]*Record{}
	for _, r := range records {
		reasons[r.Why()] = append(reasons[r.Why()], r)
	}
	return reasons
}

func names(records []*Record) string {
	var all []string
	for _, r := range records {
		all = append(all, "`"+r.Name+"`")
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}
