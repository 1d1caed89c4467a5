package main

import (
	"fmt"

	"github.com/spf13/pflag"

	"github.com/drover-project/drover/internal/manager"
)

// storageSettings are the flags for buckets and for copies of snapshots.
type storageSettings struct {
	scratchDir string
	cloudRole  []string
}

func (s *settings) addStorageTo(f *pflag.FlagSet) {
	f.StringVar(&s.scratchDir, "scratch-dir", "",
		"Directory for etcd snapshots while they are verified before a restore. The directory needs room for two copies of the largest database. The manifests use an emptyDir volume. If empty, the directory for temporary files is used.")
	f.StringSliceVar(&s.cloudRole, "allow-cloud-role", []string{"*"},
		"Control planes without s3CredentialSecret for which the manager uses its own cloud role, as patterns NAMESPACE or NAMESPACE/ENDPOINT/BUCKET, in which * matches any text. An empty value or none forbids the role (docs/operate/bucket.md).")
}

func (s *settings) setStorage(o *manager.Options) error {
	o.ScratchDir = s.scratchDir
	if err := o.CloudRole.Restrict(s.cloudRole); err != nil {
		return fmt.Errorf("--allow-cloud-role: %w", err)
	}
	return nil
}
