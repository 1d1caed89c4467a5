package render

import (
	"bytes"
	"reflect"
	"strings"
	"testing"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

func TestBracketsOfAddressesChangeNothing(t *testing.T) {
	input := func(write func(string) string) Input {
		in := firstServer()
		in.Role, in.CAs, in.JoinAddress, in.DirectAddresses = JoiningServer, nil, write("[fd00::10]"), []string{write("[fd00::11]")}
		in.Cluster.EndpointHost, in.Cluster.RegistrationHost = write("[fd00::1]"), write("[fd00::10]")
		in.Server.TLSSan = []string{write("[fd00::2]"), "fd00::1"}
		in.Server.BindAddress, in.Server.AdvertiseAddress, in.Server.ClusterDNS = write("[::]"), write("[fd00::3]"), write("10.43.0.10,[fd43::a]")
		in.Server.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{Endpoint: write("[fd00::4]"), Bucket: "backups"}
		in.Config.AgentConfig.Proxy = &bootstrapv1.Proxy{HTTPProxy: "http://proxy", NoProxy: []string{write("[fd00::5]"), write("[fd01::]/64")}}
		return in
	}
	with, without := input(strings.Clone), input(strings.NewReplacer("[", "", "]", "").Replace)
	data := mustBootstrap(t, with)
	if other := mustBootstrap(t, without); !bytes.Equal(data, other) {
		t.Errorf("with brackets:\n%s\nwithout:\n%s", data, other)
	}
	if !bytes.Contains(data, []byte("[fd00::4]")) || !bytes.Contains(data, []byte("NO_PROXY=fd00::5,fd01::/64,")) {
		t.Errorf("wrong S3 endpoint or NO_PROXY:\n%s", data)
	}
	config := nodeConfig(t, with)
	for key, want := range map[string]any{
		"server": "https://[fd00::10]:9345", "tls-san": []any{"fd00::2", "fd00::1", "fd00::10"},
		"bind-address": "::", "advertise-address": "fd00::3", "cluster-dns": "10.43.0.10,fd43::a",
	} {
		if !reflect.DeepEqual(config[key], want) {
			t.Errorf("%s is %v, want %v", key, config[key], want)
		}
	}
	if !reflect.DeepEqual(with, input(strings.Clone)) {
		t.Error("the input was changed")
	}
}
