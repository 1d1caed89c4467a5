package probe

import (
	"context"
	"fmt"
	"maps"
	"net"
	"regexp"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"
)

// secretPeriod is the time between two visits of a server.
const secretPeriod = time.Second

// Secrets writes a Secret through each API server again and again, and reads each of these Secrets through every API
// server. So a server that encrypts with a key which another server lacks is noticed.
type Secrets struct {
	config  *rest.Config
	clients map[string]dialer

	mu      sync.Mutex
	figures SecretFigures
}

// SecretFigures is the outcome of Secrets.
type SecretFigures struct {
	// Read is the number of Secrets that were read, by the address of the server.
	Read map[string]int
	// Unreadable contains the answers of servers that could not decrypt a Secret, and Longest is the time from the first
	// to the last of them.
	Unreadable []string
	Longest    time.Duration
	// Unanswered is the number of other failures.
	Unanswered int

	first time.Time
}

// FollowSecrets visits the servers at the addresses until ctx ends. The Secret with the name kept is only read.
func FollowSecrets(ctx context.Context, config *rest.Config, addresses func() []string, kept string) *Secrets {
	s := &Secrets{config: config, clients: map[string]dialer{}, figures: SecretFigures{Read: map[string]int{}}}
	go wait.UntilWithContext(ctx, func(ctx context.Context) {
		servers := addresses()
		for _, address := range servers {
			if err := s.visit(ctx, address, servers, kept); err != nil && ctx.Err() == nil {
				s.failed(address, err)
			}
		}
	}, secretPeriod)
	return s
}

func (s *Secrets) visit(ctx context.Context, address string, servers []string, kept string) (err error) {
	ctx, cancel := context.WithTimeout(ctx, clientTimeout)
	defer cancel()
	if s.clients[address].kube == nil {
		config := rest.CopyConfig(s.config)
		config.Host = "https://" + net.JoinHostPort(address, "6443")
		if s.clients[address], err = newDialer(config); err != nil {
			return err
		}
	}
	secrets, names := s.clients[address].kube.CoreV1().Secrets(clientNamespace), []string{kept}
	own := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: "through-" + address}, StringData: map[string]string{"at": time.Now().String()}}
	if _, err = secrets.Update(ctx, own, metav1.UpdateOptions{}); apierrors.IsNotFound(err) {
		_, err = secrets.Create(ctx, own, metav1.CreateOptions{})
	}
	// A policy may refuse writes, while reads go on.
	if err != nil && !apierrors.IsForbidden(err) {
		return err
	}
	for _, server := range servers {
		names = append(names, "through-"+server)
	}
	for _, name := range names {
		// Without a resource version, the API server reads from etcd.
		if _, err := secrets.Get(ctx, name, metav1.GetOptions{}); err == nil {
			s.mu.Lock()
			s.figures.Read[address]++
			s.mu.Unlock()
		} else if !apierrors.IsNotFound(err) {
			return err
		}
	}
	return nil
}

// etcdSilent matches internal errors of an API server that got no data from etcd.
var etcdSilent = regexp.MustCompile(`etcdserver|rpc error|context (canceled|deadline)|[Tt]imeout`)

// unreadable reports whether the API server has got a Secret from etcd, and has failed afterwards.
func unreadable(err error) bool {
	failed := apierrors.IsInternalError(err) || apierrors.ReasonForError(err) == metav1.StatusReasonStoreReadError
	return failed && !etcdSilent.MatchString(err.Error())
}

func (s *Secrets) failed(address string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f := &s.figures
	if !unreadable(err) {
		f.Unanswered++
		if s.clients[address].drop != nil {
			s.clients[address].drop()
		}
		return
	}
	if f.first.IsZero() {
		f.first = time.Now()
	}
	f.Longest = time.Since(f.first)
	f.Unreadable = append(f.Unreadable, fmt.Sprintf("%s at %s: %v", address, time.Now().Format(time.TimeOnly), err))
}

// Figures reads the outcome as of now.
func (s *Secrets) Figures() SecretFigures {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := s.figures
	out.Read, out.Unreadable = maps.Clone(out.Read), slices.Clone(out.Unreadable)
	return out
}
