package controlplane

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/findingtest"
)

func TestChangeOfVersion(t *testing.T) {
	notYet := func(cp *controlPlane) {
		cp.Status.Conditions = []metav1.Condition{{Type: controlplanev1.InitializedCondition, Status: metav1.ConditionFalse}}
	}
	moved := func(cp *controlPlane) {
		notYet(cp)
		cp.Annotations = map[string]string{controlplanev1.InitializedAnnotation: "true"}
	}
	ingress := func(names ...controlplanev1.IngressController) func(*controlPlane) {
		return func(cp *controlPlane) { cp.Spec.ServerConfig.IngressController = names }
	}
	require := func(cp *controlPlane) { cp.Spec.Rollout.InPlace.Mode = controlplanev1.InPlaceRequire }
	restored := func(cp *controlPlane) { cp.Status.FromBackup = true }
	const nginx = "spec.serverConfig.ingressController: if the cluster runs ingress-nginx"
	const cgroup = "spec.version: if a host has cgroup v1"
	type changes = []func(*controlPlane)
	for name, c := range map[string]struct {
		from   string
		stored changes
		to     string
		want   want
	}{
		"patch":        {from: "v1.35.3+rke2r1", to: "v1.35.4+rke2r1"},
		"many patches": {from: "v1.35.3+rke2r1", to: "v1.35.30+rke2r1"},
		"minor":        {from: "v1.35.3+rke2r1", to: "v1.36.0+rke2r1"},
		"build":        {from: "v1.35.3+rke2r2", to: "v1.35.3+rke2r10"},
		"release":      {from: "v1.36.0-rc1+rke2r1", to: "v1.36.0+rke2r1"},
		"two minors": {from: "v1.34.3+rke2r1", to: "v1.36.0+rke2r1", want: want{Errors: []string{
			`spec.version: Invalid value: "v1.36.0+rke2r1": a direct upgrade from v1.34.3+rke2r1 to v1.36.0+rke2r1 is not supported, because Kubernetes supports one minor version at a time: use a release of v1.35 first`}}},
		"back a minor": {from: "v1.35.3+rke2r1", to: "v1.34.3+rke2r1", want: want{Errors: []string{
			`spec.version: Invalid value: "v1.34.3+rke2r1": a downgrade from v1.35.3+rke2r1 is not supported, because earlier releases of etcd and the API server may not be able to read the data: restore a snapshot from before the upgrade with spec.restoreVersion of the RKE2Restore (https://github.com/drover-project/drover/blob/main/docs/operate/restore.md)`}}},
		"back a patch": {from: "v1.35.3+rke2r1", to: "v1.35.2+rke2r9", want: want{Errors: []string{`spec.version: Invalid value: "v1.35.2+rke2r9": a downgrade from v1.35.3+rke2r1`}}},
		"back a build": {from: "v1.35.3+rke2r10", to: "v1.35.3+rke2r2", want: want{Errors: []string{
			`spec.version: Invalid value: "v1.35.3+rke2r2": a downgrade from v1.35.3+rke2r10 to an earlier build is not supported: use the same or a later release`}}},
		"back to a candidate": {from: "v1.36.0+rke2r1", to: "v1.36.0-rc1+rke2r1", want: want{Errors: []string{`spec.version: Invalid value: "v1.36.0-rc1+rke2r1": a downgrade from v1.36.0+rke2r1`}}},

		"rollout on its way, next minor": {from: "v1.35.3+rke2r1", stored: changes{running("v1.34.3+rke2r1")}, to: "v1.36.0+rke2r1", want: want{Errors: []string{
			`spec.version: Invalid value: "v1.36.0+rke2r1": servers still run v1.34.3+rke2r1, and Kubernetes supports one minor version at a time: wait until all servers run v1.35.3+rke2r1`}}},
		"rollout on its way, next patch": {from: "v1.35.3+rke2r1", stored: changes{running("v1.34.3+rke2r1")}, to: "v1.35.4+rke2r1", want: want{Warnings: []string{cgroup}}},
		"rollout turned round": {from: "v1.35.99+rke2r1", stored: changes{running("v1.34.3+rke2r1")}, to: "v1.34.3+rke2r1", want: want{Warnings: []string{
			"spec.version: a server still runs v1.34.3+rke2r1: servers that already run v1.35.99+rke2r1 are replaced again"}}},
		"turned round in place": {from: "v1.35.9+rke2r1", stored: changes{running("v1.35.3+rke2r1"), require}, to: "v1.35.3+rke2r1", want: want{Warnings: []string{
			"spec.version: a server still runs v1.35.3+rke2r1: servers that already run v1.35.9+rke2r1 are changed again"}}},
		"turned round from a minor version in place": {from: "v1.35.9+rke2r1", stored: changes{running("v1.34.3+rke2r1"), require}, to: "v1.34.3+rke2r1", want: want{Warnings: []string{
			"spec.version: a server still runs v1.34.3+rke2r1: servers that already run v1.35.9+rke2r1 can't go back in place"}}},
		"rollout turned round to something between": {from: "v1.35.99+rke2r1", stored: changes{running("v1.34.3+rke2r1")}, to: "v1.35.3+rke2r1", want: want{Warnings: []string{"spec.version: a server still runs v1.34.3+rke2r1", cgroup}}},
		"rollout turned too far":                    {from: "v1.35.99+rke2r1", stored: changes{running("v1.34.3+rke2r1")}, to: "v1.34.2+rke2r1", want: want{Errors: []string{`spec.version: Invalid value: "v1.34.2+rke2r1": a downgrade from v1.35.99+rke2r1`}}},

		"mistyped, and corrected to another build": {from: "v1.36.30+rke2r1", stored: changes{running("v1.36.3+rke2r1")}, to: "v1.36.3+rke2r3", want: want{Warnings: []string{
			"spec.version: a server still runs v1.36.3+rke2r1: servers that already run v1.36.30+rke2r1 are replaced again"}}},

		"raised to what runs":                     {from: "v1.33.1+rke2r1", stored: changes{running("v1.35.3+rke2r1")}, to: "v1.35.3+rke2r1"},
		"raised to what runs, across etcd 3.5.26": {from: "v1.33.6+rke2r1", stored: changes{running("v1.34.2+rke2r1")}, to: "v1.34.2+rke2r1"},
		"raised too little":                       {from: "v1.33.7+rke2r3", stored: changes{running("v1.35.3+rke2r1")}, to: "v1.34.3+rke2r1", want: want{Warnings: []string{"spec.version: the servers run v1.35.3+rke2r1"}}},
		"raised too far":                          {from: "v1.33.7+rke2r3", stored: changes{running("v1.34.3+rke2r1")}, to: "v1.36.0+rke2r1", want: want{Errors: []string{`spec.version: Invalid value: "v1.36.0+rke2r1": a direct upgrade from v1.34.3+rke2r1`}}},
		"raised after a stale backup":             {from: "v1.33.1+rke2r1", stored: changes{running("v1.33.1+rke2r1"), restored}, to: "v1.36.3+rke2r1", want: want{Warnings: []string{"spec.version: the objects come from a backup"}}},
		"nothing runs yet":                        {from: "v1.99.0+rke2r1", stored: changes{notYet}, to: "v1.35.3+rke2r1"},
		"status lost by a move":                   {from: "v1.35.3+rke2r1", stored: changes{moved}, to: "v1.34.3+rke2r1", want: want{Errors: []string{`spec.version: Invalid value: "v1.34.3+rke2r1": a downgrade from v1.35.3+rke2r1`}}},
		"stored without a version":                {from: "", to: "v1.35.3+rke2r1"},
		"stored with an odd version":              {from: "latest", stored: changes{running("v1.33.1+rke2r1")}, to: "v1.35.3+rke2r1", want: want{Errors: []string{`spec.version: Invalid value: "v1.35.3+rke2r1": servers still run v1.33.1+rke2r1`}}},
		"made odd":                                {from: "v1.35.3+rke2r1", to: "latest", want: want{Errors: []string{`spec.version: Invalid value: "latest": not an RKE2 release: use vX.Y.Z+rke2rN`}}},

		"across etcd 3.5.26": {from: "v1.33.6+rke2r1", to: "v1.34.2+rke2r1", want: want{Errors: []string{
			`spec.version: Invalid value: "v1.34.2+rke2r1": etcd 3.6.7 of this release requires members with at least etcd 3.5.26, but v1.33.6+rke2r1 has etcd 3.5.21: upgrade to v1.33.7+rke2r2`}}},
		"across etcd 3.6.11": {from: "v1.36.1+rke2r1", to: "v1.37.2+rke2r1", want: want{Errors: []string{
			`spec.version: Invalid value: "v1.37.2+rke2r1": etcd 3.7.1 of this release requires members with at least etcd 3.6.11, but v1.36.1+rke2r1 has etcd 3.6.7: upgrade to v1.36.2+rke2r1`}, Warnings: []string{nginx}}},
		"by way of etcd 3.6.12": {from: "v1.36.2+rke2r1", to: "v1.37.2+rke2r1", want: want{Warnings: []string{nginx}}},
		"with Traefik":          {from: "v1.36.2+rke2r1", stored: changes{ingress("traefik")}, to: "v1.37.2+rke2r1"},
		"with ingress-nginx": {from: "v1.36.2+rke2r1", stored: changes{ingress("ingress-nginx")}, to: "v1.37.2+rke2r1", want: want{Errors: []string{
			"spec.serverConfig.ingressController: Invalid value: RKE2 1.37 supports ingress-nginx only in combination"}}},
		"with both":                        {from: "v1.36.2+rke2r1", stored: changes{ingress("traefik", "ingress-nginx")}, to: "v1.37.2+rke2r1"},
		"by way of etcd 3.5.26":            {from: "v1.33.7+rke2r3", to: "v1.34.2+rke2r1"},
		"across it with another datastore": {from: "v1.33.6+rke2r1", stored: changes{externalDatastore}, to: "v1.34.2+rke2r1"},
	} {
		t.Run(name, func(t *testing.T) {
			stored := valid(append(c.stored, asked(c.from))...)
			object := stored.DeepCopy()
			object.Spec.Version = c.to
			findingtest.Check(t, Validate(stored, object, nil), c.want)
		})
	}
}
