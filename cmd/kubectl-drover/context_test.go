package main

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/drover-project/drover/test/support/apiserver"
)

func TestEachCommandExplainsAWrongContext(t *testing.T) {
	for name, kinds := range map[string][]apiserver.Kinds{"without Drover": {apiserver.ClusterAPI}, "without Cluster API": {apiserver.Drover}} {
		t.Run(name, func(t *testing.T) {
			config := apiserver.Start(t, apiserver.Options{Kinds: kinds}).Config
			kubeconfig := apiserver.Kubeconfig(t, config, &clientcmdapi.AuthInfo{ClientCertificateData: config.CertData, ClientKeyData: config.KeyData})
			for _, line := range []string{
				"status", "explain c", "members c", "plan c", "check c --version 1.36.3", "check -A --version 1.36.3", "upgrade c --version 1.36.3",
				"hold c", "resume c", "resume -A", "reboot c", "snapshot c", "restore c", "rotate c token", "export c --output-file -",
			} {
				_, err := command(t, append(strings.Fields(line), "--kubeconfig", kubeconfig)...)
				NewWithT(t).Expect(err).To(MatchError(MatchRegexp(`does not serve \S+/v1beta2: check that the context is the management cluster`)), line)
			}
		})
	}
}
