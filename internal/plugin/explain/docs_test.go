package explain

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/plan"
)

// The pages for operators show the real output.
func TestPagesShowWhatIsPrinted(t *testing.T) {
	printed := map[string]string{}
	for name := range situations {
		in := judged(name)
		printed["$ kubectl drover explain prod -n shop\n"+Explain(*in).Text()] = name
		printed["$ kubectl drover members prod -n shop\n"+MembersOf(in.Observation, in.Denied).Text()] = name
	}
	shown := map[string]bool{}
	for name, page := range operatorPages(t) {
		for _, text := range screens(page) {
			if printed[text] == "" {
				t.Errorf("%s shows what is printed in no situation:\n%s", name, text)
			}
			shown[printed[text]] = true
		}
	}
	for _, name := range []string{"draining, blocked by a PodDisruptionBudget", "foreign hook", "host is not deleted", "template missing", "member far behind", "quorum missing", "a host has reverted the change"} {
		if !shown[name] {
			t.Errorf("no page shows %q", name)
		}
	}
}

// operatorPages returns the text of the pages for operators by file name.
func operatorPages(t *testing.T) map[string]string {
	files, err := filepath.Glob("../../../docs/operate/*.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, guide := range []string{"upgrade.md", "workers.md", "templates.md", "reference/backups.md", "reference/rollout-order.md"} {
		files = append(files, "../../../docs/"+guide)
	}
	pages := map[string]string{}
	for _, file := range files {
		page, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		pages[filepath.Base(file)] = string(page)
	}
	return pages
}

// screens are the blocks of a page that show what explain and members print.
func screens(page string) []string {
	var out []string
	for i, block := range strings.Split(page, "```") {
		text := strings.TrimPrefix(block, "\n")
		if i%2 == 1 && (strings.HasPrefix(text, "$ kubectl drover explain") || strings.HasPrefix(text, "$ kubectl drover members")) {
			out = append(out, text)
		}
	}
	return out
}

// ruleLike is what looks like the name of a rule: three words and more in snake
// case, as code or behind the word rule. Names of metrics and the keys of S3
// credentials look alike, with prefixes of their own.
var ruleLike = regexp.MustCompile("(?:`|rule )([a-z]+(?:_[a-z0-9]+){2,})(?:`|])")

// Every rule that a page names exists.
func TestPagesNameRules(t *testing.T) {
	rules := map[string]bool{plan.OneServerLeavesAtATime: true}
	for _, r := range plan.Rules() {
		rules[r.Name] = true
	}
	for name, page := range operatorPages(t) {
		for _, match := range ruleLike.FindAllStringSubmatch(page, -1) {
			if rule := match[1]; !rules[rule] && !strings.HasPrefix(rule, "drover_") && !strings.HasPrefix(rule, "aws_") && !strings.HasPrefix(rule, "apiserver_") {
				t.Errorf("%s names the rule %s, which does not exist", name, rule)
			}
		}
	}
}

var (
	fenced = regexp.MustCompile("(?s)```.*?```")
	code   = regexp.MustCompile("`([^`]+)`")
	// joined is a string that continues on the next line.
	joined = regexp.MustCompile(`"\s*\+\s*"`)
	// notAMessage matches commands, flags, and a YAML key with its value.
	notAMessage = regexp.MustCompile(`^(kubectl|clusterctl|helm|make|drover|systemctl|journalctl|etcdctl|rke2|age|sh|printf) |^-|^\S+: \S+$|^CRON_TZ=|^GET /`)
	// ofOthers matches the messages of RKE2, etcd and Cluster API.
	ofOthers = regexp.MustCompile(`^(x509: |etcdserver: unhealthy cluster|Node password rejected|Waiting to retrieve etcd|Ignoring s3 configuration|failer to determine|encryption-config.json … newer than datastore)`)
)

// Operators find a page by its messages. Code with a space is a message, and an ellipsis stands for names and numbers.
func TestPagesQuoteMessages(t *testing.T) {
	source := joined.ReplaceAllString(goSource(t, "../..")+goSource(t, "../../../cmd"), "")
	for name, page := range operatorPages(t) {
		for _, span := range code.FindAllStringSubmatch(fenced.ReplaceAllString(page, ""), -1) {
			message := span[1]
			if !strings.Contains(message, " ") || notAMessage.MatchString(message) || ofOthers.MatchString(message) {
				continue
			}
			for part := range strings.SplitSeq(message, "…") {
				if !strings.Contains(source, strings.TrimSpace(part)) {
					t.Errorf("%s quotes %q, but no message contains %q", name, message, strings.TrimSpace(part))
				}
			}
		}
	}
}

// goSource returns the Go code of a folder without tests, and the scripts whose messages a host reports.
func goSource(t *testing.T, folder string) string {
	var out strings.Builder
	err := filepath.WalkDir(folder, func(path string, _ os.DirEntry, err error) error {
		isCode := strings.HasSuffix(path, ".go") || strings.HasSuffix(filepath.Dir(path), "nodetask/sh")
		if err != nil || !isCode || strings.HasSuffix(path, "_test.go") {
			return err
		}
		content, err := os.ReadFile(path)
		out.Write(content)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return out.String()
}
