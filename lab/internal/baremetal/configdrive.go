package baremetal

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/lab/internal/machine"
)

// secretLabel is the label that the operator sets on every Secret that it reads.
const secretLabel = "environment.metal3.io"

// withConfigDrive returns the machine with the host's user data and metadata. The operator does not read the format of
// the user data, and the lab's image has cloud-init.
func (o *operator) withConfigDrive(ctx context.Context, host *Host) (spec machine.Spec, err error) {
	spec = o.ramdisk(host)
	if spec.BootstrapData, err = o.secretData(ctx, host, host.Spec.UserData, "userData"); err != nil {
		return spec, err
	}
	metaData, err := o.secretData(ctx, host, host.Spec.MetaData, "metaData")
	if err != nil {
		return spec, err
	}
	spec.MetaData = map[string]string{
		"uuid": string(host.UID), "metal3-namespace": host.Namespace, "metal3-name": host.Name,
		"name": host.Name, "local-hostname": host.Name, "local_hostname": host.Name,
	}
	if len(metaData) > 0 {
		if err := yaml.Unmarshal(metaData, &spec.MetaData); err != nil {
			return spec, fmt.Errorf("metadata of BareMetalHost %s: %w", host.Name, err)
		}
	}
	spec.Hostname = spec.MetaData["local-hostname"]
	return spec, nil
}

// secretData returns the data at a key of a Secret, or else at the key "value". Without a reference, there are no data.
func (o *operator) secretData(ctx context.Context, host *Host, ref *corev1.SecretReference, key string) ([]byte, error) {
	if ref == nil {
		return nil, nil
	}
	if ref.Namespace != "" && ref.Namespace != host.Namespace {
		return nil, fmt.Errorf("the Secret with %s is not in the namespace of BareMetalHost %s", key, host.Name)
	}
	secret, err := o.obtainSecret(ctx, host.Namespace, ref.Name)
	if err != nil {
		return nil, err
	}
	for _, key := range []string{key, "value"} {
		if data, found := secret.Data[key]; found {
			return data, nil
		}
	}
	return nil, fmt.Errorf("the Secret %s has neither the key %s nor the key value", ref.Name, key)
}

// obtainSecret reads a Secret, and labels the Secret.
func (o *operator) obtainSecret(ctx context.Context, namespace, name string) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	err := o.client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, secret)
	if err == nil && !metav1.HasLabel(secret.ObjectMeta, secretLabel) {
		metav1.SetMetaDataLabel(&secret.ObjectMeta, secretLabel, "baremetal")
		err = o.client.Update(ctx, secret)
	}
	if err != nil {
		return nil, fmt.Errorf("obtain Secret %s: %w", name, err)
	}
	return secret, nil
}
