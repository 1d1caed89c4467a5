package apiserver

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
)

// ControlPlaneUser is the user of WithControlPlaneManager.
const ControlPlaneUser = "control-plane-manager"

// StrictOwners is a value for Options.Arguments. It turns on an admission plugin that OpenShift has by default.
func StrictOwners(a *envtest.Arguments) {
	a.Append("enable-admission-plugins", "OwnerReferencesPermissionEnforcement")
}

// controlPlaneManager is Manager with only the permissions of the shipped control-plane manager.
func (s *Server) controlPlaneManager(ctx context.Context, scheme *runtime.Scheme) (ctrl.Manager, error) {
	rules, err := controlPlaneRules(ctx)
	if err != nil {
		return nil, err
	}
	admin, err := s.Client(scheme)
	if err != nil {
		return nil, err
	}
	name := metav1.ObjectMeta{Name: ControlPlaneUser}
	for _, object := range []client.Object{&rbacv1.ClusterRole{ObjectMeta: name, Rules: rules}, &rbacv1.ClusterRoleBinding{
		ObjectMeta: name, RoleRef: rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: ControlPlaneUser},
		Subjects: []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: ControlPlaneUser}},
	}} {
		if err := admin.Create(ctx, object); err != nil {
			return nil, fmt.Errorf("grant the permissions of the manager: %w", err)
		}
	}
	limited := rest.CopyConfig(s.Config)
	limited.Impersonate.UserName = ControlPlaneUser
	return s.newManager(limited, scheme)
}

// controlPlaneRules returns the rules of all ClusterRoles of the control-plane manager.
func controlPlaneRules(ctx context.Context) ([]rbacv1.PolicyRule, error) {
	folder, err := moduleFolder(ctx, droverModule)
	if err != nil {
		return nil, err
	}
	file, err := os.Open(filepath.Join(folder, "config", "control-plane", "cluster_role.yaml"))
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	var rules []rbacv1.PolicyRule
	for decoder := yaml.NewYAMLToJSONDecoder(file); ; {
		var role rbacv1.ClusterRole
		if err := decoder.Decode(&role); errors.Is(err, io.EOF) {
			return rules, nil
		} else if err != nil {
			return nil, fmt.Errorf("read %s: %w", file.Name(), err)
		}
		rules = append(rules, role.Rules...)
	}
}
