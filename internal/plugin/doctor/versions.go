package doctor

import (
	"context"
	"path"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/version"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/migration"
)

// The versions of docs/support.md.
var (
	oldestKubernetes    = version.MajorMinor(1, 31)
	oldestClusterAPI    = version.MajorMinor(1, 11)
	supportedClusterAPI = version.MajorMinor(1, 14)
)

const listDeployments = "list Deployments"

var (
	seeSupport   = "see " + model.Manual + "support.md"
	seeInstall   = "install Drover (" + model.Manual + "install.md)"
	seeMigration = "finish the migration (" + model.Manual + "migrate-from-caprke2.md)"
)

// ourProviders are the labels of both providers, which CAPRKE2 has too.
var ourProviders = []string{"bootstrap-rke2", "control-plane-rke2"}

func (i *installation) kubernetes(context.Context) []check.Finding {
	info, err := i.Server.ServerVersion()
	if err != nil {
		return unknown("read the version", err)
	}
	if v, err := version.ParseGeneric(info.GitVersion); err != nil {
		return unknown("read the version", err)
	} else if v.LessThan(oldestKubernetes) {
		return found(check.Blocked, seeSupport, "Kubernetes %s is older than %s", info.GitVersion, oldestKubernetes)
	}
	return passed("Kubernetes %s", info.GitVersion)
}

func (i *installation) clusterAPI(context.Context) []check.Finding {
	if i.unread != nil {
		return unknown(listDeployments, i.unread)
	}
	core := i.withProvider(func(provider string) bool { return provider == "cluster-api" })
	if len(core) == 0 {
		return found(check.Blocked, "run: clusterctl init --bootstrap - --control-plane -", "no Deployment has the label of Cluster API")
	}
	if problem := unavailable(core[0]); problem != nil {
		return problem
	}
	switch tag, v := releaseOf(core[0]); {
	case v == nil:
		return found(check.Unknown, seeSupport, "the image %s of Cluster API names no version", imageOf(core[0]))
	case v.LessThan(oldestClusterAPI):
		return found(check.Blocked, seeSupport, "Cluster API %s is older than %s", tag, oldestClusterAPI)
	case !sameMinor(v, supportedClusterAPI):
		return found(check.Warning, seeSupport, "Cluster API is %s, and Drover is tested with %s", tag, supportedClusterAPI)
	default:
		return passed("Cluster API %s", tag)
	}
}

func (i *installation) ours(provider string) []appsv1.Deployment {
	return slices.DeleteFunc(i.withProvider(func(p string) bool { return p == provider }), func(d appsv1.Deployment) bool { return !migration.BelongsToDrover(d.Labels) })
}

func (i *installation) managers(context.Context) []check.Finding {
	if i.unread != nil {
		return unknown(listDeployments, i.unread)
	}
	var findings []check.Finding
	var images []string
	for _, provider := range ourProviders {
		managers := i.ours(provider)
		if len(managers) == 0 {
			findings = append(findings, found(check.Blocked, seeInstall, "no Deployment of Drover has the label of the provider %s", provider)...)
		}
		for _, d := range managers {
			findings = append(findings, unavailable(d)...)
			images = append(images, imageOf(d))
		}
	}
	slices.Sort(images)
	images = slices.Compact(images)
	if len(images) > 1 {
		findings = append(findings, found(check.Warning, "upgrade both providers together", "the managers have different images: %s", strings.Join(images, ", "))...)
	}
	return orElse(findings, passed("both managers run %s", strings.Join(images, "")))
}

func (i *installation) plugin(context.Context) []check.Finding {
	managers := i.ours(ourProviders[1])
	own, err := version.ParseSemantic(i.Plugin)
	// Go gives the major version 0 to a commit without a tag.
	if err != nil || own.Major() == 0 || len(managers) == 0 {
		return found(check.Skipped, "", "the plugin is %s, which is not compared with a release", i.Plugin)
	}
	switch tag, theirs := releaseOf(managers[0]); {
	case theirs == nil:
		return found(check.Skipped, "", "the plugin is %s, and the image of the manager names no version", i.Plugin)
	case !sameMinor(own, theirs):
		return found(check.Warning, "install the plugin of "+tag+": explain and plan use the planner of the plugin", "the plugin is %s, and the manager is %s", i.Plugin, tag)
	default:
		return passed("the plugin is %s", i.Plugin)
	}
}

func (i *installation) caprke2(context.Context) []check.Finding {
	if i.unread != nil {
		return unknown(listDeployments, i.unread)
	}
	var findings []check.Finding
	// Rancher Turtles and the Cluster API Operator let users choose the name of a provider.
	for _, d := range i.providers {
		isOfRKE2 := strings.Contains(d.Labels[clusterv1.ProviderNameLabel], "rke2") || strings.Contains(imageOf(d), "cluster-api-provider-rke2")
		switch {
		case !isOfRKE2 || migration.BelongsToDrover(d.Labels):
		case ptr.Deref(d.Spec.Replicas, 1) > 0 || d.Status.Replicas > 0:
			findings = append(findings, found(check.Blocked, seeMigration, "Deployment %s/%s runs %s, which manages the same objects", d.Namespace, d.Name, imageOf(d))...)
		default:
			findings = append(findings, found(check.Warning, seeMigration, "Deployment %s/%s of %s has no pods, but may be started again", d.Namespace, d.Name, imageOf(d))...)
		}
	}
	return orElse(findings, passed("no other provider for RKE2 is installed"))
}

// unavailable returns a finding for a Deployment without an available pod of its current spec, nil otherwise.
func unavailable(d appsv1.Deployment) []check.Finding {
	advice := "run: kubectl -n " + d.Namespace + " describe pods"
	switch s := d.Status; {
	case s.AvailableReplicas == 0:
		return found(check.Blocked, advice, "Deployment %s/%s has no available pod", d.Namespace, d.Name)
	case s.ObservedGeneration < d.Generation, s.UpdatedReplicas < s.Replicas:
		return found(check.Warning, advice, "Deployment %s/%s still has pods of a previous spec", d.Namespace, d.Name)
	default:
		return nil
	}
}

// managerOf returns the container that clusterctl's contract calls manager.
func managerOf(d appsv1.Deployment) corev1.Container {
	containers := d.Spec.Template.Spec.Containers
	return containers[max(0, slices.IndexFunc(containers, func(c corev1.Container) bool { return c.Name == "manager" }))]
}

func imageOf(d appsv1.Deployment) string { return managerOf(d).Image }

// releaseOf returns the tag of an image, and its version. The version is nil if the tag is none.
func releaseOf(d appsv1.Deployment) (string, *version.Version) {
	name, _, _ := strings.Cut(path.Base(imageOf(d)), "@")
	_, tag, _ := strings.Cut(name, ":")
	v, _ := version.ParseSemantic(tag)
	return tag, v
}

func sameMinor(a, b *version.Version) bool { return a.Major() == b.Major() && a.Minor() == b.Minor() }
