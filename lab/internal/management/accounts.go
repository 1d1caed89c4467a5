package management

import (
	"context"
	"crypto/x509/pkix"
	"fmt"
	"os"

	"k8s.io/apiserver/pkg/authentication/serviceaccount"

	"github.com/drover-project/drover/lab/internal/management/manifest"
	"github.com/drover-project/drover/lab/internal/management/provider"
)

// installPermissions applies the roles of a provider, if the provider has any.
func (p *Plane) installPermissions(ctx context.Context, which *provider.Provider) error {
	objects, err := which.Permissions()
	if err != nil || len(objects) == 0 {
		return err
	}
	c, err := installClient(p.rest)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	return manifest.Apply(ctx, c, objects)
}

// variablesOf returns the variables of a process. A process with a ServiceAccount gets a kubeconfig of its own, with a
// certificate for the user and the groups of a token.
func (p *Plane) variablesOf(process provider.Process) (provider.Variables, error) {
	variables, account := p.variables(process.Name), process.ServiceAccount
	if account == nil {
		return variables, nil
	}
	data, err := p.kubeconfig(pkix.Name{
		CommonName: serviceaccount.MakeUsername(account.Namespace, account.Name), Organization: serviceaccount.MakeGroupNames(account.Namespace),
	})
	if err != nil {
		return nil, err
	}
	path := p.dir(process.Name + ".kubeconfig")
	if err := os.WriteFile(path, data, 0o600); err != nil {
		return nil, fmt.Errorf("write kubeconfig of %s: %w", process.Name, err)
	}
	variables["KUBECONFIG"] = path
	return variables, nil
}
