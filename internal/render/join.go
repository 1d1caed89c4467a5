package render

import (
	"net"
	"strings"
)

// joinCluster adds the start of a joining server.
func joinCluster(b *strings.Builder, in *Input) {
	part(b, "join", nil)
	if len(in.DirectAddresses) == 0 {
		return
	}
	tries := make([]string, 0, len(in.DirectAddresses))
	for _, host := range in.DirectAddresses {
		tries = append(tries, prefix+"try_server "+quote(host)+" "+quote(supervisorURL(host)))
	}
	b.WriteString(prefix + "try_servers() {\n" + strings.Join(tries, " ||\n") + "\n}\n")
	part(b, "find-server", values{"registration": supervisorURL(in.JoinAddress)})
}

// supervisorURL returns the URL at which nodes join through a host.
func supervisorURL(host string) string {
	return "https://" + net.JoinHostPort(host, supervisorPort)
}
