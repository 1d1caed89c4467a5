package catalog

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/drover-project/drover/lab/internal/qualify"
)

// firstSeed is the seed of the first row of soakOptions.
const firstSeed = 1_000_001

// kubeVIPOption needs the user's binary.
const kubeVIPOption = "--balancer kube-vip"

// soakOptions are the soak tests of a qualification. Together they have each option of `lab soak`.
var soakOptions = []string{
	"--servers 3 --pool off --balancer default --workers 1 --minor",
	"--servers 1 --pool uncleaned --balancer dropDeletedMachines --workers 2",
	"--servers 3 --pool wiped " + kubeVIPOption + " --health-checks",
	"--servers 1 --pool off --balancer checkOnlyPort --workers 1 --in-place --minor",
	"--servers 3 --pool uninstalled --balancer dropDeletedMachines --in-place --windows-and-slots",
	"--servers 1 --pool wiped --balancer default --restores",
	"--servers 3 --pool off --balancer checkOnlyPort --rotations",
	"--servers 1 --pool off --balancer default --workers 1 --git",
	"--servers 1 --pool uninstalled --balancer default --workers 1 --site",
	"--servers 3 --pool off --balancer default --site --in-place --health-checks",
}

func soakChecks(b Brought) []qualify.Check {
	var checks []qualify.Check
	for i, options := range soakOptions {
		checks = append(checks, soakCheck(b, firstSeed+uint64(i), options))
	}
	return checks
}

func soakCheck(b Brought, seed uint64, options string) qualify.Check {
	c := inLab(fmt.Sprint("soak/", seed), fmt.Sprintf("bin/lab soak --seed %d %s", seed, options), 15)
	if strings.Contains(options, kubeVIPOption) {
		return withKubeVIP(b, c)
	}
	return c
}

// searchOptions are what a seed of a search chooses from, one of each row.
var searchOptions = [][]string{
	{"--servers 1", "--servers 3"},
	{"--pool off", "--pool wiped", "--pool uninstalled", "--pool uncleaned"},
	{"--balancer default", "--balancer dropDeletedMachines", "--balancer checkOnlyPort", kubeVIPOption},
	{"", "--workers 1", "--workers 2"},
	{"", "--in-place"},
	{"", "--minor", "--health-checks"},
	{"", "--restores", "--rotations", "--git", "--site", "--windows-and-slots"},
}

// mostSeeds would take days.
const mostSeeds = 1000

// Search returns soak tests whose seeds also choose the options. The text is FIRST-LAST.
func Search(b Brought, text string) ([]qualify.Check, error) {
	var first, last uint64
	if _, err := fmt.Sscanf(text+"\n", "%d-%d\n", &first, &last); err != nil || last < first || last-first >= mostSeeds {
		return nil, fmt.Errorf("--search must name up to %d seeds as FIRST-LAST, such as 1-40, not %q", mostSeeds, text)
	}
	var checks []qualify.Check
	for i := range last - first + 1 {
		random := rand.New(rand.NewPCG(first+i, uint64(len(searchOptions))))
		var options []string
		for _, row := range searchOptions {
			options = append(options, strings.Fields(row[random.IntN(len(row))])...)
		}
		checks = append(checks, soakCheck(b, first+i, strings.Join(options, " ")))
	}
	return checks, nil
}
