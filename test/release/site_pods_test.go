package release

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	appsv1 "k8s.io/api/apps/v1"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/restmapper"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/loopback"
)

// pod is the manager of a Deployment. The program is the one that TestMain has built.
type pod struct {
	deployment       *appsv1.Deployment
	health, webhooks string
	stop             context.CancelFunc
	ended            chan struct{}
}

func (s *site) stopPod(namespace string) {
	s.endpoints.Delete(namespace)
	s.pods[namespace].stop()
	<-s.pods[namespace].ended
	delete(s.pods, namespace)
}

func (s *site) runDeployments(t *testing.T, folder string) error {
	list := &appsv1.DeploymentList{}
	if err := s.kube.List(t.Context(), list); err != nil {
		return err
	}
	for namespace, p := range s.pods {
		if !slices.ContainsFunc(list.Items, func(d appsv1.Deployment) bool {
			return d.UID == p.deployment.UID && d.DeletionTimestamp == nil && *d.Spec.Replicas > 0 &&
				equality.Semantic.DeepEqual(d.Spec.Template, p.deployment.Spec.Template)
		}) {
			s.stopPod(namespace)
		}
	}
	var errs []error
	for i := range list.Items {
		errs = append(errs, s.runDeployment(t, &list.Items[i], folder))
	}
	return errors.Join(errs...)
}

// runDeployment reports a Deployment as available when its manager is ready. CAPRKE2's managers are not run.
func (s *site) runDeployment(t *testing.T, d *appsv1.Deployment, folder string) error {
	if d.DeletionTimestamp != nil {
		d.Finalizers = nil
		return s.kube.Update(t.Context(), d)
	}
	if d.Status.ObservedGeneration == d.Generation {
		return nil
	}
	replicas := *d.Spec.Replicas
	if replicas > 0 && !strings.Contains(d.Spec.Template.Spec.Containers[0].Image, "cluster-api-provider-rke2") {
		p := s.pods[d.Namespace]
		if p == nil {
			return s.startPod(t, d, folder)
		}
		if answers(t.Context(), p.health) != nil {
			return nil //nolint:nilerr // the manager is starting
		}
		s.endpoints.Store(d.Namespace, p.webhooks)
	}
	d.Status = appsv1.DeploymentStatus{
		ObservedGeneration: d.Generation, Replicas: replicas, UpdatedReplicas: replicas, ReadyReplicas: replicas, AvailableReplicas: replicas,
		Conditions: []appsv1.DeploymentCondition{
			{Type: appsv1.DeploymentAvailable, Status: corev1.ConditionTrue},
			{Type: appsv1.DeploymentProgressing, Status: corev1.ConditionTrue, Reason: "NewReplicaSetAvailable"},
		},
	}
	if err := s.reportReplicaSet(t.Context(), d); err != nil {
		return err
	}
	return s.kube.Status().Update(t.Context(), d)
}

// reportReplicaSet writes the ready ReplicaSet of a Deployment, for which Helm 3 waits.
func (s *site) reportReplicaSet(ctx context.Context, d *appsv1.Deployment) error {
	set := &appsv1.ReplicaSet{ObjectMeta: metav1.ObjectMeta{Namespace: d.Namespace, Name: string(d.UID)}}
	_, err := controllerutil.CreateOrUpdate(ctx, s.kube, set, func() error {
		set.Labels = d.Spec.Selector.MatchLabels
		set.Spec = appsv1.ReplicaSetSpec{Replicas: d.Spec.Replicas, Selector: d.Spec.Selector, Template: d.Spec.Template}
		return controllerutil.SetControllerReference(d, set, s.kube.Scheme())
	})
	if err != nil {
		return err
	}
	set.Status = appsv1.ReplicaSetStatus{ObservedGeneration: set.Generation, Replicas: *d.Spec.Replicas, ReadyReplicas: *d.Spec.Replicas}
	return s.kube.Status().Update(ctx, set)
}

// startPod starts a manager with the arguments, environment and ServiceAccount of its Deployment.
func (s *site) startPod(t *testing.T, d *appsv1.Deployment, folder string) error {
	if err := s.discoversKinds(t.Context()); err != nil {
		return err
	}
	token := &authenticationv1.TokenRequest{}
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: d.Namespace, Name: d.Spec.Template.Spec.ServiceAccountName}}
	if err := s.kube.SubResource("token").Create(t.Context(), account, token); err != nil {
		return err
	}
	container := d.Spec.Template.Spec.Containers[0]
	args, env := commandLine(d)
	if err := errors.Join(s.pull(t.Context(), container.Image), mount(args, container.VolumeMounts, folder)); err != nil {
		s.breaks(fmt.Errorf("the manager of Deployment %s can't start: %w", d.Name, err))
		return nil
	}
	health, webhooks := loopback.Address(), loopback.Address()
	ctx, stop := context.WithCancel(t.Context())
	p := &pod{d.DeepCopy(), fmt.Sprintf("http://%s/readyz", health), webhooks.String(), stop, make(chan struct{})}
	cmd := exec.CommandContext(ctx, drover, append(args,
		fmt.Sprintf("--health-addr=%s", health), fmt.Sprintf("--diagnostics-address=%s", loopback.Address()), fmt.Sprintf("--webhook-port=%d", webhooks.Port()),
		"--kubeconfig="+apiserver.Kubeconfig(t, s.config, &clientcmdapi.AuthInfo{Token: token.Status.Token}))...)
	var log bytes.Buffer
	cmd.Env, cmd.Stdout, cmd.Stderr = env, &log, &log
	cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(os.Interrupt) }, patience
	s.pods[d.Namespace] = p
	go func() {
		defer close(p.ended)
		err := cmd.Run()
		if ctx.Err() == nil {
			s.breaks(fmt.Errorf("the manager of Deployment %s ended: %w\n%s", d.Name, err, &log))
		}
	}()
	return nil
}

// discoversKinds returns an error while the API server does not yet list a kind of Drover's CRDs. A manager would exit,
// and a kubelet would start the manager again. Here, every exit fails the test.
func (s *site) discoversKinds(ctx context.Context) error {
	crds := &apiextensionsv1.CustomResourceDefinitionList{}
	if err := s.kube.List(ctx, crds, client.MatchingLabels{"app.kubernetes.io/part-of": "drover"}); err != nil {
		return err
	}
	groups, err := restmapper.GetAPIGroupResources(discovery.NewDiscoveryClientForConfigOrDie(s.config))
	if err != nil {
		return err
	}
	mapper := restmapper.NewDiscoveryRESTMapper(groups)
	for _, crd := range crds.Items {
		if _, err := mapper.RESTMapping(schema.GroupKind{Group: crd.Spec.Group, Kind: crd.Spec.Names.Kind}, "v1beta2"); err != nil {
			return err
		}
	}
	return nil
}

// mount moves the paths in arguments into a directory. Each path must be in a volume, because the image is read-only.
func mount(args []string, mounts []corev1.VolumeMount, folder string) error {
	for i, argument := range args {
		flag, path, found := strings.Cut(argument, "=/")
		if !found {
			continue
		}
		volume, _, _ := strings.Cut(path, "/")
		if !slices.ContainsFunc(mounts, func(m corev1.VolumeMount) bool { return m.MountPath == "/"+volume }) {
			return fmt.Errorf("%s is in no volume", argument)
		}
		if err := os.MkdirAll(filepath.Join(folder, volume), 0o700); err != nil {
			return err
		}
		args[i] = flag + "=" + filepath.Join(folder, path)
	}
	return nil
}

// pull returns an error unless the image has been pushed.
func (s *site) pull(ctx context.Context, image string) error {
	reference, err := name.ParseReference(image)
	if err != nil {
		return err
	}
	if reference.Context().RegistryStr() != s.registry {
		return fmt.Errorf("image %s is not in the registry of the user", image)
	}
	return answers(ctx, fmt.Sprintf("http://%s/v2/%s/manifests/%s", s.registry, reference.Context().RepositoryStr(), reference.Identifier()))
}

// runPods runs single pods with Drover's image to their end.
func (s *site) runPods(ctx context.Context) error {
	list := &corev1.PodList{}
	err := s.kube.List(ctx, list)
	for _, p := range list.Items {
		if p.Status.Phase != corev1.PodPending {
			continue
		}
		container := p.Spec.Containers[0]
		if err := errors.Join(s.pull(ctx, container.Image), command(ctx, "", drover, container.Command[1:]...)); err != nil {
			s.breaks(fmt.Errorf("pod %s failed: %w", p.Name, err))
			continue
		}
		p.Status.Phase = corev1.PodSucceeded
		err = errors.Join(err, s.kube.Status().Update(ctx, &p))
	}
	return err
}
