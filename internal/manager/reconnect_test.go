package manager

import (
	"context"
	"crypto/rand"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta/testrestmapper"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// After a request of one client, another client must use a new connection only if the request hung.
func TestReconnectAfterARequestThatHung(t *testing.T) {
	name := metav1.ObjectMeta{Namespace: "a", Name: "b"}
	lease, secret := &coordinationv1.Lease{ObjectMeta: name}, &corev1.Secret{ObjectMeta: name}
	for title, test := range map[string]struct {
		write     client.Object // nil for a read
		status    int           // 0 for no response
		limit     time.Duration
		reconnect bool
	}{
		"read":                  {reconnect: true},
		"lease":                 {write: lease, reconnect: true},
		"timeout of the server": {write: lease, status: http.StatusGatewayTimeout, reconnect: true},
		"write with webhooks":   {write: secret},
		"slow response":         {status: http.StatusNotFound},
		"early failure":         {limit: time.Hour},
	} {
		t.Run(title, func(t *testing.T) {
			g := NewWithT(t)
			ctx, giveUp := context.WithCancel(t.Context())
			defer giveUp()
			server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				switch {
				case r.URL.Path == "/":
					w.Header().Set("Peer", r.RemoteAddr)
				case test.status != 0:
					w.WriteHeader(test.status)
				default:
					giveUp()
					<-r.Context().Done()
				}
			}))
			server.EnableHTTP2 = true
			server.StartTLS()
			defer server.Close()
			// client-go keeps one transport for each TLS configuration. Without a name of its own, a
			// server that gets the port of an earlier one would inherit the dead connection to it.
			config := &rest.Config{Host: server.URL, TLSClientConfig: rest.TLSClientConfig{Insecure: true, ServerName: rand.Text()}}
			config = reconnecting(config, test.limit)
			other, err := rest.HTTPClientFor(config)
			g.Expect(err).NotTo(HaveOccurred())
			peer := func() (string, error) {
				response, err := other.Get(server.URL)
				if err != nil {
					return "", err
				}
				return response.Header.Get("Peer"), response.Body.Close()
			}
			before, err := peer()
			g.Expect(err).NotTo(HaveOccurred())

			c, err := client.New(config, client.Options{Mapper: testrestmapper.TestOnlyStaticRESTMapper(clientgoscheme.Scheme)})
			g.Expect(err).NotTo(HaveOccurred())
			if test.write != nil {
				g.Expect(c.Update(ctx, test.write)).NotTo(Succeed())
			} else {
				g.Expect(c.List(ctx, &corev1.NodeList{})).NotTo(Succeed())
			}
			if test.reconnect {
				g.Eventually(peer).WithTimeout(time.Minute).ShouldNot(Equal(before))
			} else {
				g.Expect(peer()).To(Equal(before))
			}
		})
	}
}
