package bootstrap

import (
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

// inputRecord describes the inputs of a pool's data. The record contains no secrets: the cluster's token is the key of the
// digests, so that the digested content can't be guessed.
type inputRecord struct {
	Version     string `json:"version"`
	JoinAddress string `json:"joinAddress"`
	// Config is the digest of the config's spec. Others is the digest of all other inputs, such as the content of
	// referenced objects and settings of the control plane.
	Config string `json:"config"`
	Others string `json:"others"`
}

func newRecord(in *render.Input) inputRecord {
	others := *in
	others.Version = version.Version{}
	others.JoinAddress = ""
	others.Config = bootstrapv1.RKE2ConfigSpec{}
	return inputRecord{
		Version:     in.Version.String(),
		JoinAddress: in.JoinAddress,
		Config:      digest(in.Token, desired.NormalizedConfig(in.Config)),
		Others:      digest(in.Token, mustJSON(others)),
	}
}

// recordOn returns the record of a Secret. The second result is false without a valid record.
func recordOn(secret *corev1.Secret) (inputRecord, bool) {
	var found inputRecord
	if secret == nil {
		return found, false
	}
	text, ok := secret.Annotations[bootstrapv1.MadeFromAnnotation]
	if !ok || json.Unmarshal([]byte(text), &found) != nil {
		return inputRecord{}, false
	}
	return found, true
}

func (m inputRecord) annotation() map[string]string {
	return map[string]string{bootstrapv1.MadeFromAnnotation: string(mustJSON(m))}
}

// changes describes the differences to another record.
func (m inputRecord) changes(now inputRecord) string {
	var out []string
	if m.Version != now.Version {
		out = append(out, fmt.Sprintf("version (%s, previously %s)", now.Version, m.Version))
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
