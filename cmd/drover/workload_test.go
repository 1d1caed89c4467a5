package main

import (
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/manager"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/builder"
)

// sharedManager is a manager in a process of its own, with the clusters of several teams.
type sharedManager struct {
	*WithT
	t       *testing.T
	api     client.Client
	process *os.Process
}

func startSharedManager(t *testing.T, flags []string, env ...string) *sharedManager {
	server := apiserver.Start(t, apiserver.Options{Kinds: []apiserver.Kinds{apiserver.Drover, apiserver.ClusterAPI}})
	m := &sharedManager{WithT: NewWithT(t), t: t}
	m.SetDefaultEventuallyTimeout(3 * time.Minute)
	m.SetDefaultEventuallyPollingInterval(200 * time.Millisecond)
	scheme, err := manager.Scheme()
	m.Expect(err).NotTo(HaveOccurred())
	m.api, err = server.Client(scheme)
	m.Expect(err).NotTo(HaveOccurred())
	admin := &clientcmdapi.AuthInfo{ClientCertificateData: server.Config.CertData, ClientKeyData: server.Config.KeyData}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "--kubeconfig="+apiserver.Kubeconfig(t, server.Config, admin), "--provider=control-plane",
		"--webhook-port=0", "--skip-crd-migration-phases=All", "--health-addr=127.0.0.1:0", "--diagnostics-address=127.0.0.1:0", "--insecure-diagnostics=true")
	cmd.Args = append(cmd.Args, flags...)
	cmd.Env = append(append(os.Environ(), asManager+"=1"), env...)
	var log strings.Builder
	cmd.Stdout, cmd.Stderr = &log, &log
	m.Expect(cmd.Start()).To(Succeed())
	m.process = cmd.Process
	t.Cleanup(func() {
		_ = cmd.Wait() // the end of the test kills the manager
		if t.Failed() {
			text := log.String()
			t.Log(text[max(0, len(text)-5000):])
		}
	})
	return m
}

// teamServer is the API server of an empty cluster, which a team controls.
type teamServer struct {
	*httptest.Server
	// credentials is the header Authorization of the last request, nil before the first one.
	credentials atomic.Pointer[string]
}

// teamServer returns a server at which answers replace the usual replies, by path.
func (m *sharedManager) teamServer(answers map[string]http.HandlerFunc) *teamServer {
	usual := map[string]string{
		"/":                                   `{}`,
		"/api":                                `{"kind":"APIVersions","versions":["v1"]}`,
		"/apis":                               `{"kind":"APIGroupList","apiVersion":"v1"}`,
		"/api/v1":                             `{"kind":"APIResourceList","groupVersion":"v1","resources":[{"name":"nodes","kind":"Node"},{"name":"pods","namespaced":true,"kind":"Pod"}]}`,
		"/api/v1/nodes":                       `{"kind":"NodeList","apiVersion":"v1"}`,
		"/api/v1/namespaces/kube-system/pods": `{"kind":"PodList","apiVersion":"v1"}`,
	}
	s := &teamServer{}
	s.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.credentials.Store(ptr.To(r.Header.Get("Authorization")))
		w.Header().Set("Content-Type", "application/json")
		switch path := r.URL.Path; {
		case answers[path] != nil:
			answers[path](w, r)
		case r.URL.Query().Has("watch"):
			_ = http.NewResponseController(w).Flush()
			<-r.Context().Done()
		case usual[path] != "":
			_, _ = io.WriteString(w, usual[path])
		default:
			http.NotFound(w, r)
		}
	}))
	s.EnableHTTP2 = true
	s.StartTLS()
	m.t.Cleanup(s.Close)
	return s
}

// kubeconfig returns a kubeconfig for the server, with the fields of its user.
func (s *teamServer) kubeconfig(user string) string {
	ca := base64.StdEncoding.EncodeToString(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw}))
	return fmt.Sprintf(`{apiVersion: v1, kind: Config, current-context: c, contexts: [{name: c, context: {cluster: c, user: u}}],
  clusters: [{name: c, cluster: {server: %q, certificate-authority-data: %q}}], users: [{name: u, user: {%s}}]}`, s.URL, ca, user)
}

// cluster creates a cluster that has started, and whose kubeconfig the team has written.
func (m *sharedManager) cluster(namespace, name, kubeconfig string) *controlplanev1.RKE2ControlPlane {
	ctx := m.t.Context()
	m.Expect(client.IgnoreAlreadyExists(m.api.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}))).To(Succeed())
	cluster := builder.Cluster(namespace, name, name)
	m.Expect(m.api.Create(ctx, cluster)).To(Succeed())
	m.Expect(m.api.Create(ctx, &corev1.Secret{ObjectMeta: builder.Meta(cluster, name+"-kubeconfig"), StringData: map[string]string{"value": kubeconfig}})).To(Succeed())
	provisioned := client.RawPatch(types.MergePatchType, []byte(`{"status":{"initialization":{"infrastructureProvisioned":true}}}`))
	m.Expect(m.api.Status().Patch(ctx, cluster, provisioned)).To(Succeed())
	cp := builder.ControlPlane(cluster, "NoSuchTemplate", "small")
	cp.Annotations = map[string]string{controlplanev1.InitializedAnnotation: "true"}
	m.Expect(m.api.Create(ctx, cp)).To(Succeed())
	return cp
}

// health returns a function that reads the message of the condition about the servers' components.
func (m *sharedManager) health(cp *controlplanev1.RKE2ControlPlane) func() (string, error) {
	return func() (string, error) {
		err := m.api.Get(m.t.Context(), client.ObjectKeyFromObject(cp), cp)
		found := meta.FindStatusCondition(cp.Status.Conditions, controlplanev1.ControlPlaneComponentsHealthyCondition)
		return ptr.Deref(found, metav1.Condition{}).Message, err
	}
}

// In the manager's pod, one of the local files is the token that reads the Secrets of all teams.
func TestKubeconfigNamesNothingOfTheManager(t *testing.T) {
	m := startSharedManager(t, nil)
	token, touched := filepath.Join(t.TempDir(), "token"), filepath.Join(t.TempDir(), "touched")
	m.Expect(os.WriteFile(token, []byte("of-the-manager"), 0o600)).To(Succeed())
	users := map[string]string{
		"token":    "tokenFile: " + token,
		"key":      fmt.Sprintf("client-certificate: %s, client-key: %[1]s", token),
		"exec":     "exec: {apiVersion: client.authentication.k8s.io/v1, interactiveMode: Never, command: touch, args: [" + touched + "]}",
		"provider": "auth-provider: {name: oidc}",
	}
	refused, planes := m.teamServer(nil), map[string]*controlplanev1.RKE2ControlPlane{}
	for name, user := range users {
		planes[name] = m.cluster("team-a", name, refused.kubeconfig(user))
	}
	accepted := m.teamServer(nil)
	m.cluster("team-b", "prod", accepted.kubeconfig("token: of-the-team"))

	m.Eventually(accepted.credentials.Load).Should(HaveValue(Equal("Bearer of-the-team")))
	for name, cp := range planes {
		m.Eventually(m.health(cp)).Should(ContainSubstring("Secret %s-kubeconfig: the kubeconfig runs a command or reads local files, which is not allowed", name))
		m.Expect(cp.Status.Verdict.State).To(Equal(controlplanev1.VerdictNeedsOperator))
	}
	m.Expect(refused.credentials.Load()).To(BeNil(), "a request with a refused kubeconfig")
	m.Expect(touched).NotTo(BeAnExistingFile())
}
