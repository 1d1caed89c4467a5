// Package provider describes the providers of a management cluster: custom resource definitions, webhooks and processes
// in a directory. Cluster API, Drover and other providers have such directories.
//
//	DIR/provider.yaml   the processes (type Provider)
//	DIR/crds/*.yaml     CustomResourceDefinitions
//	DIR/webhooks/*.yaml MutatingWebhookConfigurations and ValidatingWebhookConfigurations
//	DIR/rbac/*.yaml     Namespaces, ServiceAccounts, roles and bindings, for processes with a ServiceAccount
package provider

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// Provider is the content of provider.yaml.
type Provider struct {
	// Name is the name for messages.
	Name string `json:"name"`
	// Processes are started in order and restarted when they end.
	Processes []Process `json:"processes"`

	dir string
}

// Process is one program of a provider.
type Process struct {
	// Name is the name of the log file. The name is unique in the lab.
	Name string `json:"name"`
	// Argv is the command line. Variables are replaced: see Variables.
	Argv []string `json:"argv"`
	// ServiceAccount is the user in the process's ${KUBECONFIG}, nil for the administrator.
	ServiceAccount *ServiceAccount `json:"serviceAccount,omitempty"`
	// InPlaceArgs are further arguments in a lab with Cluster API's in-place updates.
	InPlaceArgs []string `json:"inPlaceArgs,omitempty"`
	// Webhook is set if the process serves admission or conversion webhooks.
	Webhook *Webhook `json:"webhook,omitempty"`
	// ReadyURL is a URL that returns 200 over HTTP once the process is ready. Variables are replaced. Without ReadyURL,
	// the process is ready when started.
	ReadyURL string `json:"readyURL,omitempty"`
}

// ServiceAccount names a ServiceAccount of the management cluster.
type ServiceAccount struct {
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
}

// Webhook describes the webhooks of a process. The certificate is in ${CERTDIR}.
type Webhook struct {
	// Port is the port of its HTTPS server.
	Port int `json:"port"`
	// ConversionGroups are the API groups whose kinds the process converts under /convert, if a kind has several
	// versions.
	ConversionGroups []string `json:"conversionGroups,omitempty"`
	// Admission is true if the configurations in webhooks/ belong to this process.
	Admission bool `json:"admission,omitempty"`
	// RuntimeExtension is true if the process, with its InPlaceArgs, serves Cluster API's runtime hooks on Port.
	RuntimeExtension bool `json:"runtimeExtension,omitempty"`
}

// Load reads and checks the provider.yaml of a directory.
func Load(dir string) (*Provider, error) {
	path := filepath.Join(dir, "provider.yaml")
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s does not exist: a provider is a directory with provider.yaml and crds/*.yaml", path)
	}
	if err != nil {
		return nil, fmt.Errorf("read provider: %w", err)
	}
	p := &Provider{}
	if err := yaml.UnmarshalStrict(data, p); err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	if p.dir, err = filepath.Abs(dir); err != nil {
		return nil, fmt.Errorf("find provider directory: %w", err)
	}
	if err := p.validate(); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return p, nil
}

func (p *Provider) validate() error {
	if p.Name == "" {
		return errors.New("name is missing")
	}
	names := map[string]bool{}
	admission := 0
	for i, process := range p.Processes {
		if process.Name == "" || len(process.Argv) == 0 {
			return fmt.Errorf("processes[%d] needs a name and an argv", i)
		}
		if names[process.Name] || slices.Contains(reserved, process.Name) {
			return fmt.Errorf("processes[%d]: the name %s is taken", i, process.Name)
		}
		names[process.Name] = true
		if w := process.Webhook; w != nil {
			if w.Port < 1 || w.Port > 65535 {
				return fmt.Errorf("process %s: webhook.port %d is not a port", process.Name, w.Port)
			}
			if w.Admission {
				admission++
			}
		}
	}
	if admission > 1 {
		return errors.New("more than one process has webhook.admission: true")
	}
	return nil
}

// reserved are the names of the lab's own log files.
var reserved = []string{"host", "etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"}

// Variables are the values for ${NAME} in a provider's command lines and URLs:
//
//	KUBECONFIG   path of the management cluster's kubeconfig, for the administrator or the process's ServiceAccount
//	RUNDIR       run directory of the lab
//	LOG          path of the process's log file without the suffix ".log". The process may write further files with this
//	             prefix. These files are kept as long as the logs.
//	CERTDIR      directory with tls.crt and tls.key for the webhook server
//	BIN          directory of the lab's binaries
//	ADDRESS      IP address of the management cluster and of its processes
//	DIR          directory of the provider; Expand adds this variable
type Variables map[string]string

// Expand returns a process with values in place of the variables.
func (p *Provider) Expand(process Process, variables Variables) (Process, error) {
	variables = maps.Clone(variables)
	variables["DIR"] = p.dir
	var unknown []string
	expand := func(text string) string {
		return os.Expand(text, func(name string) string {
			value, known := variables[name]
			if !known {
				unknown = append(unknown, name)
			}
			return value
		})
	}
	process.Argv = slices.Clone(process.Argv)
	for i, arg := range process.Argv {
		process.Argv[i] = expand(arg)
	}
	process.ReadyURL = expand(process.ReadyURL)
	if len(unknown) > 0 {
		known := strings.Join(slices.Sorted(maps.Keys(variables)), ", ")
		return process, fmt.Errorf("process %s: unknown variable ${%s}; known are %s", process.Name, unknown[0], known)
	}
	return process, nil
}
