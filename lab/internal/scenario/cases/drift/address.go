package drift

import (
	"context"
	"errors"
	"regexp"
	"strings"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// NewAddress is the scenario new-address.
var NewAddress = harness.Scenario{
	Name: "new-address",
	Purpose: "A worker and the only server boot with other addresses. The worker returns by itself. The steps of `explain` move " +
		"etcd to the new address with its data.",
	WithoutModel: true,
	Plugin:       true,
	Setup:        harness.Setup{PowerLosses: true},
	Play:         playNewAddress,
}

func playNewAddress(ctx context.Context, r *harness.Run) {
	c, checkData := begin(ctx, r, harness.Spec{Name: "lease", Servers: 1, Workers: 1, MaxSurge: 1})
	server, worker := harness.Must(c.Servers(ctx))[0], c.Workers(ctx)[0]
	machines := harness.Must(c.MachineIdentities(ctx))
	awaitReady(ctx, c, worker.Status.NodeRef.Name, readdress(ctx, c, worker))

	address := readdress(ctx, c, server)
	awaitVerdict(ctx, c, "has the address "+address)
	output := awaitExplanation(ctx, c, "Cause ", address, harness.InternalIP(&server))
	awaitQuotedLog(ctx, c, &server, output)
	c.OnServer(ctx, &server, wayOut(output, address, 1)[0])
	awaitReady(ctx, c, server.Status.NodeRef.Name, address)
	checkData()
	c.CheckMachines(ctx, "none was deleted or created", machines)
}

// NewAddressOfThree is the scenario new-address-three.
var NewAddressOfThree = harness.Scenario{
	Name: "new-address-three",
	Purpose: "One of three servers boots with another address, and the manager restarts. The Machine is deleted as `explain` advises, and " +
		"Drover replaces the server.",
	WithoutModel: true,
	Plugin:       true,
	Setup:        harness.Setup{PowerLosses: true},
	Play:         playNewAddressOfThree,
}

func playNewAddressOfThree(ctx context.Context, r *harness.Run) {
	c, checkData := begin(ctx, r, harness.Spec{Name: "leases", Servers: 3, MaxSurge: 1, DrainSeconds: 30})
	server := c.Follower(ctx)
	address := readdress(ctx, c, *server)
	r.Note("restarting the manager, which then reads a Node that still has the previous address")
	harness.Require(r.RestartManager(ctx, control.StartRequest{}))
	awaitVerdict(ctx, c, "has the address "+address)
	awaitQuotedLog(ctx, c, server, awaitExplanation(ctx, c, "otherwise, delete Machine "+server.Name))
	c.DeleteMachine(ctx, server)
	c.WaitServersGone(ctx, server.Name)
	checkData()
	c.CheckVoters(ctx)
}

// logCondition is the first step of the way out: a command, and the words that its output must have.
var logCondition = regexp.MustCompile(`continue only if (journalctl [^"]+) shows "([^"]+)"`)

// awaitQuotedLog waits until the log of a server has the words without which an operator must not continue.
func awaitQuotedLog(ctx context.Context, c *harness.Cluster, server *clusterv1.Machine, explanation string) {
	condition := logCondition.FindStringSubmatch(strings.Join(strings.Fields(explanation), " "))
	if condition == nil {
		harness.Require(errors.New("the way out names no line of the log"))
	}
	command, words := condition[1], condition[2]
	c.WaitNone(ctx, "a log with "+words, func(ctx context.Context) []string {
		log, err := c.Run.Script(ctx, server.Spec.InfrastructureRef.Name, command)
		if err != nil {
			return []string{err.Error()}
		}
		if !strings.Contains(log, words) {
			return []string{"not yet"}
		}
		return nil
	})
	c.Run.Step("%s shows %q", command, words)
}

// readdress boots a host with another address, and returns that address when the Machine has it.
func readdress(ctx context.Context, c *harness.Cluster, m clusterv1.Machine) string {
	c.Run.Note("the host of %s boots with another address", m.Name)
	c.Disturb(ctx, &m, control.Kill)
	c.Disturb(ctx, &m, control.Readdress)
	now := &clusterv1.Machine{}
	c.WaitNone(ctx, "the new address of "+m.Name, func(ctx context.Context) []string {
		harness.Require(c.Run.Management.Get(ctx, client.ObjectKeyFromObject(&m), now))
		if harness.InternalIP(now) == harness.InternalIP(&m) {
			return []string{"not yet"}
		}
		return nil
	})
	return harness.InternalIP(now)
}
