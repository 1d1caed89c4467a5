package sshhosts

import (
	"context"
	"os"
	"path/filepath"
	"strings"

	"github.com/drover-project/drover/lab/internal/host"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/vip"
)

// serverHosts and workerHost are the machines that the guide uses, in the order of its addresses.
var (
	serverHosts = []string{host.EmptyHost(1), host.EmptyHost(2), host.EmptyHost(3)}
	workerHost  = host.EmptyHost(4)
	allHosts    = []string{serverHosts[0], serverHosts[1], serverHosts[2], workerHost}
)

// readerKeyFile is the public key of the reader on a host.
const readerKeyFile = "/etc/reader.pub"

// setUpHost does what the guide expects: an SSH server, and a user with sudo. /etc is a copy of the computer's, so the
// server gets a configuration and a host key of its own, and admits only that user. /home is read-only.
const setUpHost = `set -e
userdel admin 2>/dev/null || true
useradd --no-user-group --create-home --home-dir /var/lib/admin --shell /bin/bash --password '*' admin
install -d -o admin -m 700 /var/lib/admin/.ssh
install -o admin -m 600 ` + readerKeyFile + ` /var/lib/admin/.ssh/authorized_keys
echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin
mkdir -p /run/sshd
ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/lab_key
printf '%s\n' 'HostKey /etc/ssh/lab_key' 'AllowUsers admin' 'PasswordAuthentication no' >/etc/ssh/lab_config
/usr/sbin/sshd -f /etc/ssh/lab_config -E /var/log/sshd.log
hostname -i`

// prepareHost makes an empty machine a host of the guide, and returns its address.
func prepareHost(ctx context.Context, r *harness.Run, name, publicKey string) string {
	harness.Require(r.Lab.WriteFile(ctx, name, readerKeyFile, harness.Must(os.ReadFile(publicKey))))
	return strings.TrimSpace(harness.Must(r.Script(ctx, name, setUpHost)))
}

// checkOneHolder waits until exactly one host has the virtual address.
func checkOneHolder(ctx context.Context, c *harness.Cluster, when string) {
	var found []string
	err := c.Run.WaitFor(ctx, "one host with the virtual address", func(ctx context.Context) (bool, string, error) {
		err := harness.Attempt(func() { found = holders(ctx, c.Run) })
		return len(found) == 1, strings.Join(found, ", "), err
	})
	c.Run.Check("kube-vip", "one host has the address "+when, err == nil, "%v", found)
}

// holders returns the hosts that have the virtual address.
func holders(ctx context.Context, r *harness.Run) []string {
	var found []string
	for _, name := range allHosts {
		if harness.Must(r.Script(ctx, name, "ip -oneline address show to "+vip.Address)) != "" {
			found = append(found, name)
		}
	}
	return found
}

// checkClean records that no host has data, a process or the address of the cluster.
func checkClean(ctx context.Context, r *harness.Run) {
	const leftovers = `ls -d /etc/rancher/rke2 /etc/rancher/node /var/lib/rancher/rke2 /var/lib/rancher/drover 2>/dev/null
ss --no-header --listening --tcp --numeric '( sport = :2379 or sport = :6443 or sport = :9345 or sport = :10250 )'`
	for _, name := range allHosts {
		left := harness.Must(r.Script(ctx, name, leftovers))
		r.Check(name, "is clean after the deletion", left == "", "[%s]", harness.OneLine(left))
	}
	r.CheckNone("kube-vip", "no host keeps the address", holders(ctx, r), "%d hosts", len(allHosts))
}

// keepHostLogs keeps what a user would read on each host.
func keepHostLogs(ctx context.Context, r *harness.Run) error {
	const logs = "tail -n 200 /var/log/sshd.log /run/cluster-api/bootstrap-* /run/cluster-api/*.log; journalctl -u rke2-server -u rke2-agent"
	for _, name := range allHosts {
		// A file may be missing.
		output, _, err := r.Lab.Exec(ctx, name, "/bin/sh", "-c", logs)
		if err == nil {
			err = os.WriteFile(filepath.Join(r.Dir, "logs", name+".log"), []byte(output), 0o644)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
