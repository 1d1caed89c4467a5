package main

import (
	"fmt"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/drover-project/drover/internal/manager"
	"github.com/drover-project/drover/internal/operation/transfer"
)

// storageSettings are the flags for buckets and for copies of snapshots.
type storageSettings struct {
	scratchDir   string
	scratchLimit string
	cloudRole    []string
}

func (s *settings) addStorageTo(f *pflag.FlagSet) {
	f.StringVar(&s.scratchDir, "scratch-dir", "",
		"Directory for etcd snapshots while they are taken or verified. The directory needs room for two copies of the largest database. The manifests use an emptyDir volume. If empty, the directory for temporary files is used.")
	f.StringVar(&s.scratchLimit, "scratch-limit", resource.NewQuantity(transfer.DefaultLimit, resource.BinarySI).String(),
		"Maximum size of all files in --scratch-dir together. A restore needs twice the size of its database. Keep the value below the sizeLimit of an emptyDir volume (docs/reference/backups.md#limits).")
	f.StringSliceVar(&s.cloudRole, "allow-cloud-role", []string{"*"},
		"Control planes without s3CredentialSecret for which the manager uses its own cloud role, as patterns NAMESPACE or NAMESPACE/ENDPOINT/BUCKET, in which * matches any text. An empty value or none forbids the role (docs/operate/bucket.md).")
}

func (s *settings) setStorage(o *manager.Options) error {
	o.ScratchDir = s.scratchDir
	limit, err := resource.ParseQuantity(s.scratchLimit)
	o.ScratchLimit = limit.Value()
	if err != nil || o.ScratchLimit < 1<<20 {
		return fmt.Errorf("--scratch-limit: %q is invalid: use a size of at least 1Mi, such as 40Gi", s.scratchLimit)
	}
	if err := o.CloudRole.Restrict(s.cloudRole); err != nil {
		return fmt.Errorf("--allow-cloud-role: %w", err)
	}
	return nil
}
