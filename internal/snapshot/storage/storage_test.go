package storage

import (
	"encoding/base64"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/buckettest"
)

func controlPlane(s3 *controlplanev1.EtcdS3) *controlplanev1.RKE2ControlPlane {
	cp := &controlplanev1.RKE2ControlPlane{ObjectMeta: metav1.ObjectMeta{Namespace: "team-a"}}
	cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = s3
	return cp
}

func credentials(accessKey string) client.Reader {
	return fake.NewFakeClient(&corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "team-a", Name: "s3"},
		Data:       map[string][]byte{"aws_access_key_id": []byte(accessKey), "aws_secret_access_key": []byte("secret"), sessionToken: []byte("session\n")},
	})
}

// All requests go to the test's proxy, which answers them itself.
func TestConnectionSettings(t *testing.T) {
	for lookup, want := range map[string]string{"path": "http://s3.invalid/snapshots/a", "dns": "http://snapshots.s3.invalid/a"} {
		g := NewWithT(t)
		requests := make(chan *http.Request, 1)
		proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			requests <- r
			w.WriteHeader(http.StatusForbidden)
		}))
		t.Cleanup(proxy.Close)
		s3 := &controlplanev1.EtcdS3{
			Endpoint: "s3.invalid", Bucket: "snapshots", S3CredentialSecret: &corev1.ObjectReference{Name: "s3"},
			BucketLookupType: lookup, Insecure: true, Proxy: "http://u:" + buckettest.Secret + "@" + proxy.Listener.Addr().String(),
		}
		// With credentials, a forbidden role does not matter.
		s := Storage{Reader: credentials("lab"), CloudRole: CloudRole{restricted: true}}
		b, err := s.Open(t.Context(), controlPlane(s3))
		g.Expect(err).NotTo(HaveOccurred())
		_, err = b.Stat(t.Context(), "a")
		g.Expect(err).To(MatchError(Not(ContainSubstring(buckettest.Secret))))
		var r *http.Request
		g.Expect(requests).To(Receive(&r))
		g.Expect(r.URL.String()).To(Equal(want))
		g.Expect(r.Header.Get("X-Amz-Security-Token")).To(Equal("session"))
		g.Expect(r.Header.Get("Proxy-Authorization")).To(HaveSuffix(base64.StdEncoding.EncodeToString([]byte("u:" + buckettest.Secret))))

		// These are also the keys of RKE2's Secret.
		settings, err := s.Settings(t.Context(), "team-a", s3)
		g.Expect(err).NotTo(HaveOccurred())
		for key, value := range map[string]string{"bucket-lookup-type": lookup, "insecure": "true", "proxy": s3.Proxy, "session-token": "session"} {
			g.Expect(string(settings["etcd-s3-"+key])).To(Equal(value))
		}
	}
}

// No bucket with the role is used here: its client would ask the metadata service of the host.
func TestCloudRole(t *testing.T) {
	g := NewWithT(t)
	for _, c := range []struct {
		patterns, endpoint string
		allowed            bool
	}{
		{"*", "s3.invalid", true}, {"team-a", "s3.invalid", true}, {"other team-*", "s3.invalid:9000", true},
		{"team-a/*.invalid/snap*", "s3.invalid", true}, {"*/s3.amazonaws.com/snapshots", "", true},
		{"none", "s3.invalid", false}, {"", "s3.invalid", false}, {"team", "s3.invalid", false},
		{"team-a/s3.invalid/other", "s3.invalid", false}, {"team-a/s3.invalid/*", "other.invalid", false},
		{"*/*.s3.invalid/*", "other.invalid#.s3.invalid", false}, {"*/*.s3.invalid/*", "other.invalid/.s3.invalid", false},
	} {
		var role CloudRole
		g.Expect(role.Restrict(strings.Fields(c.patterns))).To(Succeed())
		s3 := &controlplanev1.EtcdS3{Endpoint: c.endpoint, Bucket: "snapshots"}
		g.Expect(new(CloudRole).check("team-a", s3)).To(Succeed())
		if c.allowed {
			g.Expect(role.check("team-a", s3)).To(Succeed(), "%+v", c)
			continue
		}
		_, err := Storage{CloudRole: role}.Open(t.Context(), controlPlane(s3))
		g.Expect(err).To(MatchError(ErrCloudRole), "%+v", c)
		g.Expect(err).To(MatchError(ContainSubstring("--allow-cloud-role")))
	}
	for _, patterns := range []string{"a/b", "a//c", "a/b/c/d", "[", "none a"} {
		g.Expect(new(CloudRole).Restrict(strings.Fields(patterns))).NotTo(Succeed(), patterns)
	}
}

func TestAnEmptyLineIsNoAccessKey(t *testing.T) {
	s3 := &controlplanev1.EtcdS3{Endpoint: "s3.invalid", Bucket: "snapshots", S3CredentialSecret: &corev1.ObjectReference{Name: "s3"}}
	_, err := Storage{Reader: credentials("\n")}.Open(t.Context(), controlPlane(s3))
	NewWithT(t).Expect(err).To(MatchError(ContainSubstring(`"aws_access_key_id" is missing or empty`)))
}
