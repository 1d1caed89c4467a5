package storage

import (
	"testing"

	"github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// An administrator who names an endpoint or a bucket has not allowed signed requests to others.
func TestRoleReachesOnlyTheAllowedBucket(t *testing.T) {
	const proxy = "http://proxy.example.com"
	for name, c := range map[string]struct {
		s3      controlplanev1.EtcdS3
		refusal string
	}{
		"proxy that only tunnels":    {controlplanev1.EtcdS3{Proxy: proxy}, ""},
		"own CA without a proxy":     {controlplanev1.EtcdS3{Proxy: "none", EndpointCASecret: &corev1.ObjectReference{}}, ""},
		"proxy without TLS":          {controlplanev1.EtcdS3{Proxy: proxy, Insecure: true}, "proxy"},
		"proxy without verification": {controlplanev1.EtcdS3{Proxy: proxy, EnforceSSLVerify: new(false)}, "proxy"},
		"proxy with its own CA":      {controlplanev1.EtcdS3{Proxy: proxy, EndpointCASecret: &corev1.ObjectReference{}}, "proxy"},
		"folder above the bucket":    {controlplanev1.EtcdS3{Folder: "a/../../other"}, "folder"},
	} {
		g := gomega.NewWithT(t)
		c.s3.Endpoint, c.s3.Bucket = "s3.example.com", "mine"
		var role CloudRole
		g.Expect(role.Restrict([]string{"team/s3.example.com/mine"})).To(gomega.Succeed())
		err := role.check("team", &c.s3)
		if c.refusal == "" {
			g.Expect(err).To(gomega.Succeed(), name)
		} else {
			g.Expect(err).To(gomega.And(gomega.MatchError(ErrCloudRole), gomega.MatchError(gomega.ContainSubstring(c.refusal))), name)
		}
		g.Expect(role.Restrict([]string{"*"})).To(gomega.Succeed())
		g.Expect(role.check("team", &c.s3)).To(gomega.Succeed(), name)
	}
}
