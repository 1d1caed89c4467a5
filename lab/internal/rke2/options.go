package rke2

import (
	"github.com/k3s-io/k3s/pkg/cli/agent"
	"github.com/k3s-io/k3s/pkg/cli/cmds"
	"github.com/k3s-io/k3s/pkg/cli/server"
	k3sserver "github.com/k3s-io/k3s/pkg/server"
	"github.com/urfave/cli/v2"
)

// The options that RKE2 adds to k3s', as far as the lab gives them an effect.
const (
	auditPolicy = "audit-policy-file"
	podSecurity = "pod-security-admission-config-file"
	// extraEnv follows the name of a component.
	extraEnv = "-extra-env"
)

func ownFlags() []cli.Flag {
	flags := []cli.Flag{&cli.StringFlag{Name: auditPolicy}, &cli.StringFlag{Name: podSecurity}}
	for _, component := range components {
		flags = append(flags, &cli.StringSliceFlag{Name: component + extraEnv})
	}
	return flags
}

// runServer is `rke2 server`: k3s' server with the settings that RKE2 fixes (pkg/cli/cmds/server.go of rancher/rke2).
func (n *node) runServer(c *cli.Context) error {
	n.options = c
	config := &cmds.ServerConfig
	config.SupervisorPort, config.HTTPSPort, config.APIServerPort = 9345, 6443, 6443
	config.APIServerBindAddress = "0.0.0.0"
	config.FlannelBackend = "none"
	config.DisableNPC = true
	config.EncryptSecrets = true
	// Without this, k3s would keep the data of a first server in SQLite.
	config.ClusterInit = config.DatastoreEndpoint == ""
	if err := c.Set("disable", "servicelb"); err != nil {
		return err
	}
	// The lab has no charts and no images.
	config.DisableHelmController = true
	config.EmbeddedRegistry = false
	cmds.AgentConfig.ContainerRuntimeEndpoint = runtimeSocket
	if err := endPreviousPods(config); err != nil {
		return err
	}
	return server.RunWithControllers(c, nil, k3sserver.CustomControllers{n.removePodsWithMember})
}

// runAgent is `rke2 agent`.
func runAgent(c *cli.Context) error {
	cmds.AgentConfig.ContainerRuntimeEndpoint = runtimeSocket
	return agent.Run(c)
}
