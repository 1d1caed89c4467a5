package bootstrap

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/render"
)

func TestRecordOfInput(t *testing.T) {
	of := func(change func(*render.Input)) inputRecord {
		in := render.Input{Role: render.Worker, Token: "token", JoinAddress: "a"}
		change(&in)
		return inputsOf(&in)
	}
	before := of(func(*render.Input) {})
	defaulted := of(func(in *render.Input) { in.Config.AgentConfig.Format = bootstrapv1.CloudConfig })
	if defaulted != before {
		t.Errorf("a default that is written out is a change: %+v, before %+v", defaulted, before)
	}
	config := of(func(in *render.Input) { in.Config.PreRKE2Commands = []string{"true"} })
	if config.Config == before.Config || config.Others != before.Others {
		t.Errorf("a change of the config gives %+v, before %+v", config, before)
	}
	content := of(func(in *render.Input) { in.Contents.ResolvConf = []byte("x") })
	if content.Config != before.Config || content.Others == before.Others {
		t.Errorf("a change of a reference's content gives %+v, before %+v", content, before)
	}
	token := of(func(in *render.Input) { in.Token = "other" })
	if token.Config == before.Config || token.Others == before.Others {
		t.Errorf("the digests do not depend on the token: %+v, before %+v", token, before)
	}
}

func TestRecordOnASecret(t *testing.T) {
	want := poolRecord{inputRecord{Version: "v1", JoinAddress: "a", Config: "c", Others: "o"}, "r"}
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{"kept": "yes"}}}
	if _, ok := recordOn(secret); ok {
		t.Error("found a record where there is none")
	}
	annotate(secret, want.annotation())
	if got, ok := recordOn(secret); !ok || got != want || secret.Annotations["kept"] != "yes" {
		t.Errorf("%+v, %v; annotations %v", got, ok, secret.Annotations)
	}
	secret.Annotations[bootstrapv1.MadeFromAnnotation] = "{"
	if got, ok := recordOn(secret); ok || got != (poolRecord{}) {
		t.Errorf("%+v, %v from what is no record", got, ok)
	}
}

func TestRecordTellsWhatChanged(t *testing.T) {
	before := inputRecord{Version: "v1", JoinAddress: "a", Config: "c", Others: "o"}
	for want, change := range map[string]func(*inputRecord){
		"version (v2, previously v1)":                         func(m *inputRecord) { m.Version = "v2" },
		"configuration":                                       func(m *inputRecord) { m.Config, m.Others = "d", "p" },
		"registration address (b, previously a)":              func(m *inputRecord) { m.JoinAddress = "b" },
		"referenced objects or settings of the control plane": func(m *inputRecord) { m.Others = "p" },
	} {
		now := before
		change(&now)
		if got := before.changes(now); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
	airGapped := inputRecord{Version: "v1+r1", KubernetesVersion: "v1"}
	if got := airGapped.changes(inputRecord{Version: "v1+r2", KubernetesVersion: "v1"}); got != "version of the control plane (v1+r2, previously v1+r1)" {
		t.Errorf("%q for an air-gapped pool whose servers have another release", got)
	}
	if got := before.changes(inputRecord{Version: "v2", Config: "d", JoinAddress: "a"}); !strings.Contains(got, ", configuration") {
		t.Errorf("not all that changed: %q", got)
	}
}
