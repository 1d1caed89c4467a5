package bucket_test

import (
	"bytes"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/test/support/buckettest"
)

func TestObjects(t *testing.T) {
	g := NewWithT(t)
	s, settings := buckettest.Start(t)
	b, err := bucket.New(settings)
	g.Expect(err).NotTo(HaveOccurred())
	content := []byte("snapshot")
	metadata := map[string]string{bucket.TokenHash: "0123456789ab"}
	for _, name := range []string{"etcd-snapshot-a-1", "other"} {
		g.Expect(b.Put(t.Context(), name, bytes.NewReader(content), int64(len(content)), metadata)).To(Succeed())
	}
	s.Store("prod/.metadata/etcd-snapshot-a-1", content, time.Now())
	g.Expect(s.Keys()).To(ContainElement("prod/other"))

	list, err := b.List(t.Context(), "")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(list).To(HaveLen(2))
	list, err = b.List(t.Context(), "etcd-")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(list).To(HaveLen(1))
	g.Expect(list[0].Name).To(Equal("etcd-snapshot-a-1"))
	g.Expect(list[0].Size).To(Equal(int64(len(content))))

	object, err := b.Stat(t.Context(), "etcd-snapshot-a-1")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(object.Metadata).To(Equal(metadata))
	g.Expect(object.Modified.IsZero()).To(BeFalse())
	var read bytes.Buffer
	g.Expect(b.Get(t.Context(), "etcd-snapshot-a-1", &read)).To(Succeed())
	g.Expect(read.Bytes()).To(Equal(content))

	t.Log("what RKE2 stored with the snapshot is deleted, too")
	for range 2 {
		g.Expect(b.Delete(t.Context(), "etcd-snapshot-a-1")).To(Succeed())
	}
	g.Expect(s.Keys()).To(HaveLen(1))
}

func TestDeletionContinuesAfterAMissingKey(t *testing.T) {
	for name, keys := range map[string][]string{
		"only the file": {"prod/a"}, "only RKE2's metadata": {"prod/.metadata/a"}, "neither": nil,
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			s, settings := buckettest.Start(t)
			for _, key := range keys {
				s.Store(key, []byte("data"), time.Now())
			}
			b, err := bucket.New(settings)
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(b.Delete(t.Context(), "a")).To(Succeed())
			g.Expect(s.Keys()).To(BeEmpty())
		})
	}
}

func TestDeletionInAMissingBucketFails(t *testing.T) {
	g := NewWithT(t)
	_, settings := buckettest.Start(t)
	settings.Bucket = "other"
	b, err := bucket.New(settings)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(b.Delete(t.Context(), "a")).To(MatchError(bucket.ErrNoBucket))
}

func TestErrors(t *testing.T) {
	s, settings := buckettest.Start(t)
	for name, test := range map[string]struct {
		change   func(*bucket.Settings)
		down     bool
		expected error
	}{
		"no object":          {func(*bucket.Settings) {}, false, bucket.ErrNotFound},
		"no bucket":          {func(s *bucket.Settings) { s.Bucket = "other" }, false, bucket.ErrNoBucket},
		"wrong credentials":  {func(s *bucket.Settings) { s.AccessKey = "other" }, false, bucket.ErrAccessDenied},
		"unknown CA":         {func(s *bucket.Settings) { s.EndpointCA = nil }, false, bucket.ErrUnreachable},
		"no service":         {func(s *bucket.Settings) { s.Endpoint = "127.0.0.1:1" }, false, bucket.ErrUnreachable},
		"service overloaded": {func(*bucket.Settings) {}, true, bucket.ErrUnreachable},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			s.SetDown(test.down)
			changed := settings
			test.change(&changed)
			b, err := bucket.New(changed)
			g.Expect(err).NotTo(HaveOccurred())
			_, err = b.Stat(t.Context(), "missing")
			g.Expect(err).To(MatchError(test.expected))
			g.Expect(err.Error()).NotTo(ContainSubstring(buckettest.Secret))
		})
	}
}

func TestInvalidSettings(t *testing.T) {
	for name, settings := range map[string]bucket.Settings{
		"no bucket": {}, "no certificate": {Bucket: "b", EndpointCA: []byte("x")}, "a scheme": {Bucket: "b", Endpoint: "https://s3.example/path"},
		"no URL": {Bucket: "b", Proxy: "http://user:" + buckettest.Secret + "@proxy:port"},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			_, err := bucket.New(settings)
			g.Expect(err).To(HaveOccurred())
			g.Expect(err.Error()).NotTo(ContainSubstring(buckettest.Secret))
		})
	}
}
