package nodetask

import "testing"

// etcd warns about RKE2's files in its directory at each start, and the API server about each repeated call of etcd.
func TestTheDiagnosisQuotesErrorsAndNoWarningsOfEtcd(t *testing.T) {
	t.Parallel()
	h := newFakeHost(t, "server")
	h.write("/pod.log", `{"level":"fatal","msg":"no space"}
{"level":"warn","msg":"found invalid file under data directory"}
{"level":"info","msg":"stopped","error":"none"}
{"level":"warn","logger":"etcd-client","error":"rpc error"}
`)
	h.write("/host.sh", h.run("cat host.sh")+"\njournalctl() { cat \"$ROOT/pod.log\"; }\n")
	h.prepare("a", h.change(certificates), Succeeded)
	h.run("touch broken")
	h.doSwitch(Failed, `Log of RKE2: {"level":"fatal","msg":"no space"}`)
	h.want("grep -c 'warn\\|info' var/lib/rancher/drover/tasks/a/switch.result || true", "0")
}
