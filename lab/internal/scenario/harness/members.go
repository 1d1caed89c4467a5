package harness

import (
	"context"
	"crypto/tls"
	"fmt"
	"slices"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/scenario/probe"
)

// followEtcd starts the probes that ask the members of the servers.
func (c *Cluster) followEtcd(ctx context.Context) {
	r := c.Run
	var tlsConfig *tls.Config
	Require(r.WaitFor(ctx, "the CA of etcd", func(ctx context.Context) (_ bool, _ string, err error) {
		tlsConfig, err = probe.EtcdTLS(ctx, r.Management, c.Spec.Key())
		return err == nil, "", err
	}))
	c.Etcd = probe.NewEtcd(r.Lab.DialContext, tlsConfig)
	context.AfterFunc(ctx, c.Etcd.Close)
	c.Members = probe.FollowMembers(ctx, c.Etcd, c.Machines.Addresses, r.Log)
	c.Removals = probe.FollowRemovals(ctx, r.Lab.DialContext, c.Machines.Addresses, r.Log)
	c.EtcdLogs = probe.FollowEtcdLogs(ctx, r.Lab, c.Members, r.Log)
}

// memberFaults compares etcd's list with the servers' Nodes.
func (c *Cluster) memberFaults(servers []clusterv1.Machine) []string {
	members, at := c.Members.Current()
	if time.Since(at) > 5*time.Second {
		return []string{"etcd's member list is not read"}
	}
	var out, holders, nodes []string
	for _, m := range members {
		if m.Learner {
			out = append(out, "member "+m.Name+" is a learner")
		}
		holders = append(holders, m.Node)
	}
	for _, m := range servers {
		nodes = append(nodes, m.Status.NodeRef.Name)
	}
	slices.Sort(holders)
	slices.Sort(nodes)
	if !slices.Equal(holders, nodes) {
		out = append(out, fmt.Sprintf("members of %v, servers %v", holders, nodes))
	}
	return out
}

// CheckMembers records whether etcd's members are exactly the servers, and all are voters. On a busy computer, the last
// list may be late.
func (c *Cluster) CheckMembers(ctx context.Context) {
	machines := Must(c.Servers(ctx))
	var faults []string
	err := c.Run.WaitFor(ctx, "etcd's members to be the servers", func(context.Context) (bool, string, error) {
		faults = c.memberFaults(machines)
		return len(faults) == 0, strings.Join(faults, "; "), nil
	})
	measured := fmt.Sprintf("%d servers, %d voters", len(machines), len(machines))
	if err != nil {
		measured = strings.Join(faults, "; ")
	}
	c.Run.Check("etcd", "final members are the servers, all voters", err == nil, "%s", measured)
}

// CheckVoters records whether each member answers a linearizable read, which needs the quorum.
func (c *Cluster) CheckVoters(ctx context.Context) {
	members, _ := c.Members.Current()
	var failed []string
	for _, m := range members {
		if err := c.Run.WaitFor(ctx, "a quorum read from "+m.Name, func(ctx context.Context) (bool, string, error) {
			return true, "", c.AskMember(ctx, m)
		}); err != nil {
			failed = append(failed, m.Name+": "+err.Error())
		}
	}
	c.Run.Check("etcd", "every voter serves a quorum read", len(failed) == 0 && len(members) > 0, "%d voters, %d do not %s",
		len(members), len(failed), strings.Join(failed, "; "))
}

// AskMember sends a linearizable read to a member.
func (c *Cluster) AskMember(ctx context.Context, m probe.Member) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	member, err := c.Etcd.Client(m.Address)
	if err != nil {
		return err
	}
	_, err = member.Get(ctx, "/registry/health", clientv3.WithCountOnly())
	return err
}
