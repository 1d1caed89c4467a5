package main

import (
	"context"
	"embed"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/lab/internal/host/runfolder"
	"github.com/drover-project/drover/lab/internal/labclient"
	"github.com/drover-project/drover/lab/internal/scenario/clusterctl"
	"github.com/drover-project/drover/lab/internal/scenario/repository"
)

// prepareTimeout limits prepare, which takes a few seconds on an idle computer.
const prepareTimeout = 5 * time.Minute

//go:embed flavors
var flavors embed.FS

// home returns the directory for the files of clusterctl and the temporary files of the specs.
func home(folder runfolder.Folder) string { return filepath.Join(string(folder), "conformance") }

func clusterctlConfig(folder runfolder.Folder) string {
	return filepath.Join(home(folder), "clusterctl.yaml")
}

// prepare creates what the specs expect of a management cluster that kubeadm and `clusterctl init` have set up.
func prepare(ctx context.Context, lab *labclient.Lab) error {
	ctrl.SetLogger(logr.Discard())
	ctx, cancel := context.WithTimeout(ctx, prepareTimeout)
	defer cancel()
	kubeconfig, err := lab.LocalManagementKubeconfig(ctx, "")
	if err != nil {
		return err
	}
	return errors.Join(layRepository(lab), clusterctl.Register(ctx, kubeconfig), publishAddress(ctx, lab.Management()))
}

// layRepository writes a local repository with the flavors, and the configuration with which clusterctl reads them.
func layRepository(lab *labclient.Lab) error {
	r, err := repository.Lay(home(lab.Folder()))
	if err != nil {
		return err
	}
	provider := filepath.Join(r.Dir, "infrastructure-"+repository.Infrastructure)
	versions, err := os.ReadDir(provider)
	if err != nil || len(versions) != 1 {
		return errors.Join(err, fmt.Errorf("%s contains %d versions, not 1", provider, len(versions)))
	}
	templates := filepath.Join(provider, versions[0].Name())
	files, err := fs.Sub(flavors, "flavors")
	if err != nil {
		return err
	}
	config := r.Config()
	config["MANAGEMENT_CA"] = base64.StdEncoding.EncodeToString(lab.Management().CAData)
	data, err := yaml.Marshal(config)
	if err != nil {
		return err
	}
	return errors.Join(
		os.CopyFS(templates, files),
		// The default flavor is the template that users get with a release.
		os.Link(r.Asset("cluster-template-lab.yaml"), filepath.Join(templates, "cluster-template.yaml")),
		os.WriteFile(clusterctlConfig(lab.Folder()), data, 0o600),
	)
}

// publishAddress creates the ConfigMap cluster-info, from which KCPRemediation reads the management cluster's address.
func publishAddress(ctx context.Context, management *rest.Config) error {
	data, err := clientcmd.Write(clientcmdapi.Config{Clusters: map[string]*clientcmdapi.Cluster{"": {Server: management.Host}}})
	if err != nil {
		return err
	}
	c, err := client.New(management, client.Options{})
	if err != nil {
		return err
	}
	return c.Create(ctx, &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespacePublic, Name: "cluster-info"},
		Data:       map[string]string{"kubeconfig": string(data)},
	})
}
