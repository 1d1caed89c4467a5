package render

import (
	"fmt"
	"net"
	"strings"
)

// joiningPath is the file with the server at which RKE2 joins. The script deletes the file after the server has joined.
const joiningPath = configPath + ".d/joining.yaml"

// scriptWithin limits the duration of a command. A host may lack timeout, or have the one of BusyBox, which ends with
// the exit code of SIGTERM.
const scriptWithin = `# bootstrap_within SECONDS COMMAND...: ends with exit code 124 or 143 if the command takes longer.
bootstrap_within() {
    if timeout 9 true 2>/dev/null; then
        timeout "$@"
        return
    fi
    bootstrap_seconds=$1
    shift
    "$@" &
    while kill -0 $! 2>/dev/null; do
        if [ "$bootstrap_seconds" -le 0 ] && kill $!; then
            return 124
        fi
        bootstrap_seconds=$((bootstrap_seconds - 1))
        sleep 1
    done
    wait $!
}
`

// joinCluster adds the function bootstrap_join, which starts RKE2 on a joining server. RKE2 opens port 9345 before RKE2
// asks the host in "server" for etcd's members. A load balancer may send this request back to the joining server, which
// has no answer, and RKE2 repeats the request without end (https://github.com/rancher/rke2/issues/5804). Therefore RKE2
// joins directly through another server if one is reachable, and is restarted while no server answers.
func joinCluster(b *strings.Builder, in *Input, unit string) {
	b.WriteString(scriptWithin)
	prepare := "bootstrap_name_member"
	if len(in.DirectAddresses) > 0 {
		findServer(b, in)
		prepare += "\n    bootstrap_find_server"
	}
	fmt.Fprintf(b, `bootstrap_prepare() {
    %[1]s
}
# bootstrap_join: starts RKE2 and waits until the server has joined.
bootstrap_join() {
    until bootstrap_within 60 systemctl start %[2]s; do
        bootstrap_code=$?
        if [ "$bootstrap_code" -ne 124 ] && [ "$bootstrap_code" -ne 143 ]; then
            bootstrap_prepare
            return "$bootstrap_code"
        fi
        if journalctl --unit %[2]s --lines 10 --no-pager | grep 'to retrieve etcd cluster member list'; then
            systemctl stop %[2]s || true
            bootstrap_prepare
        fi
    done
    rm -f %[3]s
}
bootstrap_prepare
`, prepare, unit, joiningPath)
}

// findServer adds the function bootstrap_find_server. An open port 9345 does not prove that a server has joined, but an
// open port 6443 does. Each server is tried once before the registration address, because RKE2 may refuse a server, for
// example if the certificate does not contain the address. Without bash (exit code 127) the ports are not checked, and
// the start of RKE2 shows whether the server works.
func findServer(b *strings.Builder, in *Input) {
	fmt.Fprintf(b, `# bootstrap_try_server HOST URL: has RKE2 join through this server, if the server responds and was not tried before.
bootstrap_try_server() {
    case $bootstrap_tried in *" $1 "*) return 1 ;; esac
    for bootstrap_port in 6443 %[1]s; do
        bootstrap_within 3 bash -c ': <"/dev/tcp/$0/$1"' "$1" "$bootstrap_port" 2>/dev/null || [ $? -eq 127 ] || return 1
    done
    bootstrap_tried="$bootstrap_tried $1 "
    mkdir -p %[2]s.d
    printf 'server: %%s\n' "$2" >%[3]s
    printf 'joining through %%s\n' "$2"
}
# bootstrap_find_server: chooses the server to join through, or the registration address if no server responds. A "server"
# that the user has set is kept.
bootstrap_find_server() {
    rm -f %[3]s
    if [ "$(cat %[2]s %[2]s.d/*.y*ml 2>/dev/null | grep '^server:')" = %[4]s ]; then
        `, supervisorPort, configPath, joiningPath, quote("server: "+supervisorURL(in.JoinAddress)))
	for _, host := range in.DirectAddresses {
		fmt.Fprintf(b, "bootstrap_try_server %s %s ||\n            ", quote(host), quote(supervisorURL(host)))
	}
	b.WriteString(`bootstrap_tried=
    fi
}
bootstrap_tried=
`)
}

// supervisorURL returns the URL at which nodes join through a host.
func supervisorURL(host string) string {
	return "https://" + net.JoinHostPort(host, supervisorPort)
}
