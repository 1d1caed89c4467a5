package servingcert

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/util/retry"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/secretwrite"
)

// roundTimeout is the timeout of one round.
const roundTimeout = 20 * time.Second

// startup is the backoff for the first certificate, about one minute in total.
var startup = wait.Backoff{Duration: 200 * time.Millisecond, Factor: 1.7, Jitter: 0.2, Steps: 10}

// keeper maintains the Secret, the certificate in memory and the CA bundles.
// Every replica has a keeper. All keepers do the same, and only write
// differences.
type keeper struct {
	client  client.Client
	watched metadata.Interface
	options Options
	serving atomic.Pointer[tls.Certificate]
}

// certificate implements GetCertificate of tls.Config.
func (k *keeper) certificate(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	if certificate := k.serving.Load(); certificate != nil {
		return certificate, nil
	}
	return nil, errors.New("the certificate of the webhooks has not been issued yet")
}

// first loads the first certificate. Two replicas that start at the same time
// can conflict, so first retries.
func (k *keeper) first(ctx context.Context) error {
	var last error
	err := wait.ExponentialBackoffWithContext(ctx, startup, func(ctx context.Context) (bool, error) {
		ctx, cancel := context.WithTimeout(ctx, roundTimeout)
		defer cancel()
		_, last = k.load(ctx)
		return last == nil, nil
	})
	if err != nil && last != nil {
		return last
	}
	return err
}

// round updates all objects once, and returns when the next round is due.
func (k *keeper) round(ctx context.Context) (time.Time, error) {
	data, err := k.load(ctx)
	if err != nil {
		return time.Time{}, err
	}
	next, err := due(data)
	if err != nil {
		return time.Time{}, fmt.Errorf("failed to parse the certificate in Secret %s: %w", k.options.key(), err)
	}
	return next, k.inject(ctx, data[trustKey])
}

// load updates the Secret, serves its certificate and returns its content.
func (k *keeper) load(ctx context.Context) (map[string][]byte, error) {
	var data map[string][]byte
	err := retryOnConflict(func() (err error) {
		data, err = k.secret(ctx)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("failed to update the certificate in Secret %s: %w", k.options.key(), err)
	}
	pair, err := tls.X509KeyPair(data[corev1.TLSCertKey], data[corev1.TLSPrivateKeyKey])
	if err != nil {
		return nil, fmt.Errorf("failed to parse the certificate in Secret %s: %w; delete the Secret, Drover issues a new certificate", k.options.key(), err)
	}
	k.serving.Store(&pair)
	return data, nil
}

// retryOnConflict calls write again if another writer has changed or created the
// object in the meantime. The conflict is returned only if it persists.
func retryOnConflict(write func() error) error {
	return retry.OnError(retry.DefaultBackoff, func(err error) bool {
		return apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err)
	}, write)
}

// secret updates the Secret if necessary, and returns its content.
func (k *keeper) secret(ctx context.Context) (map[string][]byte, error) {
	secret := &corev1.Secret{}
	err := k.client.Get(ctx, k.options.key(), secret)
	missing := apierrors.IsNotFound(err)
	if err != nil && !missing {
		return nil, err
	}
	before := secret.DeepCopy()
	data, changed, err := k.options.renew(secret.Data, k.options.now())
	if err != nil || !changed {
		return data, err
	}
	secret.Data = data
	if missing {
		secret.ObjectMeta = metav1.ObjectMeta{Namespace: k.options.Namespace, Name: k.options.Secret}
		secret.Type = corev1.SecretTypeTLS
		err = secretwrite.Create(ctx, k.client, secret)
	} else {
		err = secretwrite.Patch(ctx, k.client, before, secret)
	}
	if err != nil {
		return nil, err
	}
	ctrl.LoggerFrom(ctx).Info("Issued a certificate for the webhooks", "Secret", k.options.key().String())
	return data, nil
}
