package storage

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/snapshot/bucket"
)

// ErrCloudRole means that a control plane has no credential Secret, and may not use the
// cloud role of the manager.
var ErrCloudRole = errors.New("the manager may not use its cloud role")

// CloudRole lists the namespaces and buckets for which the manager may use its own cloud
// role. The zero value allows all.
type CloudRole struct {
	restricted bool
	// allowed are patterns of the form NAMESPACE/ENDPOINT/BUCKET.
	allowed []string
}

// Restrict allows the role only for patterns of the form NAMESPACE or
// NAMESPACE/ENDPOINT/BUCKET, in the syntax of path.Match. No pattern, or the single word
// "none", forbids the role.
func (r *CloudRole) Restrict(patterns []string) error {
	*r = CloudRole{restricted: true}
	if slices.Equal(patterns, []string{"none"}) {
		return nil
	}
	for _, given := range patterns {
		pattern := given
		if !strings.Contains(pattern, "/") {
			pattern += "/*/*"
		}
		parts := strings.Split(pattern, "/")
		if _, err := path.Match(pattern, ""); err != nil || len(parts) != 3 || slices.Contains(parts, "") || given == "none" {
			return fmt.Errorf("%q is invalid: use NAMESPACE or NAMESPACE/ENDPOINT/BUCKET, or only the word none", given)
		}
		r.allowed = append(r.allowed, pattern)
	}
	return nil
}

func (r *CloudRole) check(namespace string, s3 *controlplanev1.EtcdS3) error {
	if !r.restricted {
		return nil
	}
	target := namespace + "/" + cmp.Or(s3.Endpoint, bucket.DefaultEndpoint) + "/" + s3.Bucket
	refusal := fmt.Errorf("%w for %s: set spec.%s.s3CredentialSecret, or add the bucket to the manager's flag --allow-cloud-role", ErrCloudRole, target, field)
	// With these characters, the host of the URL would be only a part of the matched text.
	if strings.ContainsAny(s3.Endpoint, `#?@\`) {
		return refusal
	}
	for _, pattern := range r.allowed {
		if matches, _ := path.Match(pattern, target); !matches {
			continue
		}
		detour := detourOf(s3)
		if detour == "" || strings.HasSuffix(pattern, "/*/*") {
			return nil
		}
		refusal = fmt.Errorf("%w for %s with %s: change that setting, or set spec.%s.s3CredentialSecret", ErrCloudRole, target, detour, field)
	}
	return refusal
}

// detourOf describes the setting by which signed requests could reach another server or bucket than the named one.
// Empty for none.
func detourOf(s3 *controlplanev1.EtcdS3) string {
	hasProxy := s3.Proxy != "" && s3.Proxy != "none"
	trustsOthers := s3.Insecure || !ptr.Deref(s3.EnforceSSLVerify, true) || s3.EndpointCASecret != nil
	switch {
	case hasProxy && trustsOthers:
		return "a proxy that could read the requests, because of insecure, enforceSslVerify or endpointCAsecret"
	case slices.Contains(strings.Split(strings.ReplaceAll(s3.Folder, `\`, "/"), "/"), ".."):
		return "a folder that contains .."
	default:
		return ""
	}
}
