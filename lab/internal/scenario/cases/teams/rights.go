package teams

import (
	"context"
	"fmt"
	"slices"
	"strings"

	authorizationv1 "k8s.io/api/authorization/v1"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// right is a request, written as "VERB RESOURCE[.GROUP][/SUBRESOURCE]".
type right string

const (
	readPlanes     right = "list rke2controlplanes.controlplane.cluster.x-k8s.io"
	changePlanes   right = "patch rke2controlplanes.controlplane.cluster.x-k8s.io"
	writeStatus    right = "patch rke2controlplanes.controlplane.cluster.x-k8s.io/status"
	takeSnapshots  right = "create rke2snapshots.controlplane.cluster.x-k8s.io"
	restore        right = "create rke2restores.controlplane.cluster.x-k8s.io"
	rotate         right = "create rke2rotations.controlplane.cluster.x-k8s.io"
	writeConfigs   right = "create rke2configs.bootstrap.cluster.x-k8s.io"
	deleteMachines right = "delete machines.cluster.x-k8s.io"
	readSecrets    right = "get secrets"
	changeFleet    right = "patch namespaces"
	bindRoles      right = "create rolebindings.rbac.authorization.k8s.io"
)

var allRights = []right{
	readPlanes, changePlanes, writeStatus, takeSnapshots, restore, rotate, writeConfigs, deleteMachines, readSecrets, changeFleet, bindRoles,
}

// checkRights records that each user has exactly the rights of the page, and none in the namespace of another team.
func checkRights(ctx context.Context, p *platform, own, other *team) {
	p.must(ctx, fmt.Sprintf("kubectl -n %s create rolebinding editors --clusterrole=edit --group=%[1]s-editors", own.name))
	editor := newUser(p.r, own.name, own.name+"-editors")
	harness.Require(p.r.WaitFor(ctx, "the role edit", func(ctx context.Context) (has bool, _ string, err error) {
		err = harness.Attempt(func() { has = editor.may(ctx, own.name, readSecrets) })
		return has, "it grants nothing", err
	}))
	for _, role := range []struct {
		*user
		rights []right
	}{
		{own.viewer, []right{readPlanes}},
		{own.operator, []right{readPlanes, changePlanes, takeSnapshots, writeConfigs, deleteMachines, readSecrets}},
		{own.restorer, []right{readPlanes, takeSnapshots, restore, rotate}},
		// Kubernetes gives this role the Secrets, and Drover adds nothing.
		{editor, []right{readSecrets}},
	} {
		role.checkRights(ctx, own.name, role.rights)
		role.checkRights(ctx, other.name, nil)
	}
}

func (u *user) checkRights(ctx context.Context, namespace string, want []right) {
	var has []right
	var words []string
	for _, r := range allRights {
		if u.may(ctx, namespace, r) {
			short, _, _ := strings.Cut(string(r), ".")
			has, words = append(has, r), append(words, short)
		}
	}
	u.r.Check(u.name, fmt.Sprintf("has %d of %d rights in %s", len(want), len(allRights), namespace), slices.Equal(has, want), "%s", strings.Join(words, ", "))
}

// may asks the API server whether the user has a right in a namespace.
func (u *user) may(ctx context.Context, namespace string, r right) bool {
	a := &authorizationv1.ResourceAttributes{Namespace: namespace}
	a.Verb, a.Resource, _ = strings.Cut(string(r), " ")
	a.Resource, a.Subresource, _ = strings.Cut(a.Resource, "/")
	a.Resource, a.Group, _ = strings.Cut(a.Resource, ".")
	review := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: a}}
	harness.Create(ctx, u, review)
	return review.Status.Allowed
}
