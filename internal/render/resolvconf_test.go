package render

import (
	"testing"

	. "github.com/onsi/gomega"
)

func TestResolvConfPath(t *testing.T) {
	const byPath, byConfigMap = "agentConfig: {resolvConfPath: /run/systemd/resolve/resolv.conf}", "agentConfig: {resolvConf: {name: a}}"
	g := NewWithT(t)
	for _, from := range []string{"", byConfigMap, "agentConfig: {resolvConfPath: /etc/resolv.conf}"} {
		was, want, err := renderBoth(running(t, from), running(t, byPath))
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(want.settings).To(HaveKeyWithValue("resolv-conf", "/run/systemd/resolve/resolv.conf"))
		g.Expect(want.files).NotTo(Or(HaveKey(resolvConfPath), HaveKey("/run/systemd/resolve/resolv.conf")))
		g.Expect(hostReplacementReasons(was, want)).To(BeEmpty(), "from %q", from)
		g.Expect(hostReplacementReasons(want, was)).To(BeEmpty(), "back to %q", from)
	}
	g.Expect(Effective(running(t, byPath)).Value("resolv-conf").Field).To(Equal("agentConfig.resolvConfPath"))
	g.Expect(Effective(running(t, byConfigMap)).Value("resolv-conf").Field).To(Equal("agentConfig.resolvConf"))
	const file = "agentConfig: {resolvConfPath: /etc/kubelet-resolv.conf}, files: [{path: /etc/kubelet-resolv.conf, content: "
	g.Expect(ReplacementReasons(running(t, file+"a}]"), running(t, file+"b}]"))).To(BeEmpty(), "the file that the field names")
}
