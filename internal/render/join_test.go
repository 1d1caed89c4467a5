package render

import (
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/drover-project/drover/test/support/loopback"
	"github.com/drover-project/drover/test/support/need"
)

// joiningPath is the file with the server at which RKE2 joins.
const joiningPath = configPath + ".d/joining.yaml"

// startsRKE2 is a systemctl that notes through which server RKE2 would join: RKE2 takes the last entry.
const startsRKE2 = `
case $1 in
start) cat /etc/rancher/rke2/config.yaml /etc/rancher/rke2/config.yaml.d/*.yaml 2>/dev/null | sed -n 's/^server: //p' | tail -n 1 >>"$CALLS" ;;
stop) [ "$2" = rke2-agent.service ] || echo stop >>"$CALLS" ;;
esac
`

// once has the first start end with an exit code.
func once(code string) string {
	return startsRKE2 + `[ "$1" != start ] || [ -e "$CALLS.2" ] || { touch "$CALLS.2"; exit ` + code + `; }`
}

// hangsOnce has the first start hang.
const hangsOnce = startsRKE2 + `rm -f "$CALLS.hangs"
[ "$1" != start ] || [ -e "$CALLS.2" ] || { touch "$CALLS.2" "$CALLS.hangs"; exec /bin/sleep 300; }`

// TestServerToJoin lets the script choose among servers, of which one works and one is itself joining.
func TestServerToJoin(t *testing.T) {
	need.Time(t)
	joining, works := loopbackHosts()
	listen(t, joining, supervisorPort)
	listen(t, works, supervisorPort)
	listen(t, works, "6443")
	const endpoint = "https://10.77.0.10:9345"
	worksURL := supervisorURL(works)
	for title, c := range map[string]struct {
		servers []string
		// own is a file of the user's in config.yaml.d.
		own                string
		systemctl, journal string
		want               []string
		// lacks are programs that the host does not have.
		lacks []string
	}{
		"no server is known":          {want: []string{endpoint}},
		"one works":                   {servers: []string{"127.0.0.9", works}, want: []string{worksURL}},
		"one is joining itself":       {servers: []string{joining, works}, want: []string{worksURL}},
		"none works":                  {servers: []string{joining, "::1"}, want: []string{endpoint}},
		"the user's choice":           {servers: []string{works}, own: "server: https://10.0.0.9:9345\n", want: []string{"https://10.0.0.9:9345"}},
		"RKE2 refuses the server":     {servers: []string{works}, systemctl: once("1"), want: []string{worksURL, endpoint}},
		"RKE2 refuses the endpoint":   {servers: []string{joining}, systemctl: once("1"), want: []string{endpoint, endpoint}},
		"the server has failed since": {servers: []string{works}, systemctl: once("124"), journal: "hangs", want: []string{worksURL, "stop", endpoint}},
		"the endpoint leads back":     {systemctl: once("124"), journal: "hangs", want: []string{endpoint, "stop", endpoint}},
		"a condition skips the start": {
			servers: []string{works}, systemctl: startsRKE2 + `[ "$1" != is-active ] || [ -e "$CALLS.2" ] || { touch "$CALLS.2"; exit 3; }`,
			want: []string{worksURL, worksURL},
		},
		"RKE2 takes long":          {servers: []string{works}, systemctl: once("124"), want: []string{worksURL, worksURL}},
		"timeout of BusyBox":       {servers: []string{works}, systemctl: once("143"), want: []string{worksURL, worksURL}},
		"no timeout":               {lacks: []string{"timeout"}, servers: []string{joining, works}, want: []string{worksURL}},
		"no timeout, RKE2 refuses": {lacks: []string{"timeout"}, servers: []string{works}, systemctl: once("1"), want: []string{worksURL, endpoint}},
		"no timeout, RKE2 hangs":   {lacks: []string{"timeout"}, systemctl: hangsOnce, journal: "hangs", want: []string{endpoint, "stop", endpoint}},
		"no bash":                  {lacks: []string{"bash"}, servers: []string{joining, works}, systemctl: once("1"), want: []string{supervisorURL(joining), worksURL}},
		"no bash and no timeout":   {lacks: []string{"bash", "timeout"}, servers: []string{works}, want: []string{worksURL}},
	} {
		for name, shell := range shells(t) {
			t.Run(name+"/"+title, func(t *testing.T) {
				t.Parallel()
				in := joiningServer()
				in.DirectAddresses = c.servers
				programs := stubs()
				programs["sleep"], programs["curl"] = "", strings.ReplaceAll(programs["curl"], `>>"$CALLS"`, ">/dev/null")
				programs["systemctl"] = c.systemctl
				if c.systemctl == "" {
					programs["systemctl"] = startsRKE2
				}
				if c.journal != "" {
					programs["journalctl"] = `echo "level=info msg=\"Waiting to retrieve etcd cluster member list: x\""`
				}
				for _, name := range c.lacks {
					// Seconds pass at once only while RKE2 hangs.
					programs[name], programs["sleep"] = "exit 127", `[ "$1" != 1 ] || [ -e "$CALLS.hangs" ] || /bin/sleep 1`
				}
				m := machineOf(t, shell, &in, programs)
				if c.own != "" {
					m.write(t, configPath+".d/10.yaml", []byte(c.own), 0o600)
				}
				got, _ := m.boot(t)
				if got.code != 0 || !slices.Equal(got.calls, c.want) {
					t.Errorf("exit code %d, joined through %q, want %q\n%s", got.code, got.calls, c.want, got.output)
				}
				if left := m.read(t, joiningPath); left != "" {
					t.Errorf("after the join the configuration still has %q", left)
				}
			})
		}
	}
}

// loopbackHosts returns two addresses that only this process uses.
func loopbackHosts() (string, string) {
	first := loopback.Address().Addr()
	second := first.As4()
	second[1] += 64
	return first.String(), netip.AddrFrom4(second).String()
}

func listen(t *testing.T, host, port string) {
	t.Helper()
	l, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", net.JoinHostPort(host, port))
	if err != nil {
		t.Fatalf("stop the program that listens on port %s of all addresses: %v", port, err)
	}
	t.Cleanup(func() { _ = l.Close() })
}
