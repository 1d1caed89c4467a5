package previousprovider

import (
	"bytes"
	"fmt"

	bootstrapv1 "sigs.k8s.io/cluster-api/api/bootstrap/kubeadm/v1beta2"
	"sigs.k8s.io/cluster-api/util/secret"
	"sigs.k8s.io/yaml"
)

const (
	// headers begin the bootstrap data. cloud-init always evaluates the data as a template.
	headers    = "## template: jinja\n#cloud-config\n\n"
	rootOwner  = "root:root"
	configMode = "0640"
	// sentinel is the file that reports success to Cluster API. CAPRKE2 writes the file also after a failure.
	sentinel = "/run/cluster-api/bootstrap-success.complete"
)

// role is the role of a node, named as RKE2's service.
type role string

const (
	server role = "server"
	agent  role = "agent"
)

// node contains the input for the bootstrap data of one machine.
type node struct {
	role    role
	version string
	// settings is the content of config.yaml.
	settings map[string]any
	// cas are set only for the first server. Other servers get the CAs from RKE2.
	cas secret.Certificates
}

// bootstrapData returns the cloud-config of a machine: files, then commands.
func bootstrapData(n node) ([]byte, error) {
	files, err := n.files()
	if err != nil {
		return nil, err
	}
	data := bytes.NewBufferString(headers)
	// One map for each key, because keys of one map would be sorted.
	for _, part := range []map[string]any{{"write_files": files}, {"runcmd": n.commands()}} {
		text, err := yaml.Marshal(part)
		if err != nil {
			return nil, fmt.Errorf("render bootstrap data: %w", err)
		}
		data.Write(text)
	}
	return data.Bytes(), nil
}

// files returns the items of write_files. The files of cloud-init and of Cluster API have the same fields.
func (n node) files() ([]bootstrapv1.File, error) {
	config, err := yaml.Marshal(n.settings)
	if err != nil {
		return nil, fmt.Errorf("render config.yaml: %w", err)
	}
	files := []bootstrapv1.File{{Path: "/etc/rancher/rke2/registries.yaml", Owner: rootOwner, Permissions: configMode, Content: "{}\n"}}
	for _, ca := range n.cas {
		files = append(files, ca.AsFiles()...)
	}
	return append(files, bootstrapv1.File{Path: "/etc/rancher/rke2/config.yaml", Owner: rootOwner, Permissions: configMode, Content: string(config)}), nil
}

// commands returns the commands of runcmd. cloud-init runs every command, also after a failure.
func (n node) commands() []string {
	install := fmt.Sprintf("curl -sfL https://get.rke2.io | INSTALL_RKE2_VERSION=%s sh -s - server", n.version)
	other := agent
	if n.role == agent {
		install = fmt.Sprintf("curl -sfL https://get.rke2.io | INSTALL_RKE2_VERSION=%s INSTALL_RKE2_TYPE=%q sh -s -", n.version, agent)
		other = server
	}
	return []string{
		install,
		fmt.Sprintf("systemctl mask rke2-%s.service || true", other),
		fmt.Sprintf("systemctl enable rke2-%s.service", n.role),
		fmt.Sprintf("systemctl start rke2-%s.service", n.role),
		"mkdir -p /run/cluster-api",
		"echo success > " + sentinel,
	}
}
