package teams

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/repository"
	"github.com/drover-project/drover/test/support/pages"
)

const (
	// The sections of the page whose blocks all run.
	installSection, teamSection = "Lock the installation down", "Add a team"
	// exampleTeam is the team in the blocks of the page.
	exampleTeam = "team-a"
	soakTime    = 30 * time.Second
)

// platform is the administrator of the management cluster, who follows the page.
type platform struct {
	*user
	// blocks are those of the page's sections, and used has the locations of those that have run.
	blocks []pages.Block
	used   map[string]bool
}

// install installs Cluster API with clusterctl, and Drover as the page says.
func install(ctx context.Context, management *harness.Installation) *platform {
	r, bin := management.Run, harness.Must(beside.Dir())
	page := harness.Must(pages.Parse(filepath.Join(bin, "..", "docs", "multi-tenancy.md")))
	p := &platform{used: map[string]bool{}}
	p.blocks = slices.DeleteFunc(page.Left(), func(b pages.Block) bool { return b.Heading != installSection && b.Heading != teamSection })
	home := homeOf(r)
	harness.Require(errors.Join(os.Mkdir(home, 0o700),
		os.Symlink(filepath.Join(bin, "kube"), filepath.Join(home, "kubectl")), os.Symlink(filepath.Join(bin, "dist"), filepath.Join(home, "dist"))))
	p.user = newUser(r, harness.Namespace, "")

	r.Note("installing Cluster API with clusterctl, and Drover with Helm")
	management.Clusterctl(ctx, "init", "--core=cluster-api", "--bootstrap=-", "--control-plane=-", "--infrastructure="+repository.Infrastructure)
	// With one slot, a single stuck rollout fills a fleet.
	values := p.block("fleetLabel:", "maxConcurrentRollouts: 5", "maxConcurrentRollouts: 1", "waveSoakTime: 1h", "waveSoakTime: "+soakTime.String())
	harness.Require(os.WriteFile(filepath.Join(home, "values.yaml"), []byte(values), 0o600))
	// The lab's build has made the chart.
	p.must(ctx, p.block("helm upgrade", "oci://ghcr.io/drover-project/charts/drover", "dist/release/drover-*.tgz", "--wait", "--wait --timeout="+harness.Patience.String()))
	r.WaitWebhooks(ctx)
	return p
}

// block returns the block that contains a text, with each example replaced by the value that follows it.
func (p *platform) block(text string, replacements ...string) string {
	i := slices.IndexFunc(p.blocks, func(b pages.Block) bool { return strings.Contains(b.Text, text) })
	if i < 0 {
		harness.Require(fmt.Errorf("no block of the page contains %q", text))
	}
	found := p.blocks[i]
	for pair := range slices.Chunk(replacements, 2) {
		if !strings.Contains(found.Text, pair[0]) {
			harness.Require(fmt.Errorf("the block at %s does not contain %q", found.Location, pair[0]))
		}
	}
	p.used[found.Location] = true
	return strings.NewReplacer(replacements...).Replace(found.Text)
}

// checkPage records that no block of the sections was left out.
func (p *platform) checkPage() {
	var left []string
	for _, b := range p.blocks {
		if !p.used[b.Location] {
			left = append(left, b.Location)
		}
	}
	p.r.CheckNone("page", "every block about the installation and a team has run", left, "%d blocks", len(p.blocks))
}

// team is a namespace, with one user for each role of the page.
type team struct {
	r                          *harness.Run
	name                       string
	viewer, operator, restorer *user
}

func (p *platform) addTeam(ctx context.Context, name string) *team {
	p.r.Note("adding %s", name)
	p.must(ctx, p.block("create namespace", exampleTeam, name))
	p.must(ctx, p.block("rolebinding viewers", exampleTeam, name))
	p.must(ctx, p.block("create role ", exampleTeam, name, "dockerclusters,dockermachinetemplates", "labclusters,labmachinetemplates"))
	member := func(role string) *user { return newUser(p.r, name, name+"-"+role+"s") }
	return &team{r: p.r, name: name, viewer: member("viewer"), operator: member("operator"), restorer: member("restorer")}
}

func (t *team) users() []*user { return []*user{t.viewer, t.operator, t.restorer} }

// doctorCheck is one check in the output of doctor.
type doctorCheck struct {
	Name, Result string
	Findings     json.RawMessage
}

// checkDoctor records that doctor finds no fault, and nothing open.
func (p *platform) checkDoctor(ctx context.Context) {
	var report struct {
		Checks  []doctorCheck
		Sharing struct{ Checks []doctorCheck }
	}
	output, code := p.shell(ctx, "kubectl drover doctor -o json")
	harness.Require(json.NewDecoder(strings.NewReader(output)).Decode(&report), "read the output of doctor:", harness.Shorten(output))
	p.r.Check("kubectl drover doctor", "finds no fault", code == 0, "exit code %d %s", code, harness.Some(notPassed(report.Checks)))
	sharing, open := report.Sharing.Checks, notPassed(report.Sharing.Checks)
	p.r.Check("kubectl drover doctor", "reports nothing open", len(sharing) > 0 && len(open) == 0, "%d checks %s", len(sharing), harness.Some(open))
}

func notPassed(checks []doctorCheck) (found []string) {
	for _, c := range checks {
		if c.Result != "passed" {
			found = append(found, c.Name+": "+harness.OneLine(string(c.Findings)))
		}
	}
	return found
}
