package bootstrap

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/version"
)

// poolRecord describes a pool's data. The record contains no secrets: the cluster's token is the key of the digests, so
// that the digested content can't be guessed.
type poolRecord struct {
	inputRecord
	// Rendered is the digest of what the last manager has rendered from the inputs. The data differ from that if another
	// release or provider has written them.
	Rendered string `json:"rendered"`
}

// inputRecord describes the inputs of a pool's data. The same inputs must have the same record in each release.
type inputRecord struct {
	Version string `json:"version"`
	// KubernetesVersion is the version of an air-gapped pool that names no release. Version is then that of the servers.
	KubernetesVersion string `json:"kubernetesVersion,omitzero"`
	JoinAddress       string `json:"joinAddress"`
	// Config is the digest of the config's spec. Others is the digest of all other inputs, such as the content of
	// referenced objects and settings of the control plane.
	Config string `json:"config"`
	Others string `json:"others"`
}

func newRecord(in *render.Input, out *render.Output) poolRecord {
	return poolRecord{inputRecord: inputsOf(in), Rendered: digest(in.Token, out.Data)}
}

func inputsOf(in *render.Input) inputRecord {
	others := *in
	others.Version = version.Version{}
	others.KubernetesVersion = ""
	others.JoinAddress = ""
	others.Limit.Reason = ""
	others.Config = bootstrapv1.RKE2ConfigSpec{}
	return inputRecord{
		Version:           in.Version.String(),
		KubernetesVersion: in.KubernetesVersion,
		JoinAddress:       in.JoinAddress,
		Config:            digest(in.Token, desired.NormalizedConfig(in.Config)),
		Others:            digest(in.Token, mustJSON(others)),
	}
}

// recordOn returns the record of a Secret. The second result is false without a valid record.
func recordOn(secret *corev1.Secret) (poolRecord, bool) {
	var found poolRecord
	if secret == nil {
		return found, false
	}
	text, ok := secret.Annotations[bootstrapv1.MadeFromAnnotation]
	if !ok || json.Unmarshal([]byte(text), &found) != nil {
		return poolRecord{}, false
	}
	return found, true
}

// isEarly reports whether a build before 1.0.0 has written the record.
func (m poolRecord) isEarly() bool { return m.Rendered == "" }

// migrated returns the record of an early build in today's form. Each of these builds has put other fields into Others,
// so a difference there proves no change.
func (m poolRecord) migrated(in *render.Input, now inputRecord) poolRecord {
	m.KubernetesVersion = now.KubernetesVersion
	if m.Config == now.Config || m.Config == digest(in.Token, desired.NormalizedConfigWithBrackets(in.Config)) {
		m.Config, m.Others = now.Config, now.Others
	}
	return m
}

// needsNewData reports whether an input has changed with an effect on the data. If only the inputs differ, the change
// has no effect. If only the rendered data differ, Drover has changed.
func (m poolRecord) needsNewData(now poolRecord) bool {
	return m.inputRecord != now.inputRecord && m.Rendered != now.Rendered
}

func (m poolRecord) annotation() map[string]string {
	return map[string]string{bootstrapv1.MadeFromAnnotation: string(mustJSON(m))}
}

// poolVersion returns the version as the MachinePool has named it.
func (m inputRecord) poolVersion() string { return cmp.Or(m.KubernetesVersion, m.Version) }

// changes describes the differences to another record.
func (m inputRecord) changes(now inputRecord) string {
	var out []string
	switch {
	case m.poolVersion() != now.poolVersion():
		out = append(out, fmt.Sprintf("version (%s, previously %s)", now.poolVersion(), m.poolVersion()))
	case m.Version != now.Version:
		out = append(out, fmt.Sprintf("version of the control plane (%s, previously %s)", now.Version, m.Version))
	}
	if m.Config != now.Config {
		out = append(out, "configuration")
	}
	if m.JoinAddress != now.JoinAddress {
		out = append(out, fmt.Sprintf("registration address (%s, previously %s)", now.JoinAddress, m.JoinAddress))
	}
	if m.Config == now.Config && m.Others != now.Others {
		out = append(out, "referenced objects or settings of the control plane")
	}
	return strings.Join(out, ", ")
}

func annotate(obj client.Object, annotations map[string]string) {
	all := map[string]string{}
	maps.Copy(all, obj.GetAnnotations())
	maps.Copy(all, annotations)
	obj.SetAnnotations(all)
}

func digest(key string, content []byte) string {
	mac := hmac.New(sha256.New, []byte(key))
	mac.Write(content)
	return hex.EncodeToString(mac.Sum(nil))
}

// mustJSON marshals values for which marshalling can't fail.
func mustJSON(v any) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("marshal %T: %v", v, err))
	}
	return b
}
