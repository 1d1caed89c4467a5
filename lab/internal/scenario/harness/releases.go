package harness

import (
	"context"
	"fmt"
)

// VersionMinor is a release of the next minor version.
const VersionMinor = "v1.37.0+rke2r1"

// Published is true when scenarios run published releases.
var Published bool

// Upgrade is a step from one release to another. The zero value means that no such releases exist.
type Upgrade struct{ From, To string }

// MinorUpgrade is the step between published releases of two minor versions.
var MinorUpgrade Upgrade

// Provide puts the files of a release on each server, as an administrator does in an air gap.
func (c *Cluster) Provide(ctx context.Context, version string) {
	dir := "/opt/rke2-artifacts/" + version
	for _, m := range Must(c.Servers(ctx)) {
		Must(c.Run.Script(ctx, m.Spec.InfrastructureRef.Name, fmt.Sprintf("[ -d %s ] || lab-artifacts %s %s", dir, version, dir)))
	}
}

// ProvidePublished provides a published release, because no registry of the lab has its images.
func (c *Cluster) ProvidePublished(ctx context.Context, version string) {
	if Published {
		c.Provide(ctx, version)
	}
}
