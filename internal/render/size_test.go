package render

import (
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"k8s.io/utils/ptr"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

var awsLimit = Limit{Bytes: 16384, Reason: "the infrastructure is an AWSMachinePool"}

// noise is text that compression makes no smaller than a quarter less.
func noise(bytes int) string {
	source := rand.NewChaCha8([32]byte{1})
	raw := make([]byte, bytes*3/4)
	_, _ = source.Read(raw)
	return base64.StdEncoding.EncodeToString(raw)
}

// TestSizeOfOrdinaryData has three files of 4 KB fit, compressed, into what a launch template of AWS takes, for every role, format and way to install.
func TestSizeOfOrdinaryData(t *testing.T) {
	for _, role := range []func() Input{firstServer, joiningServer, worker} {
		for _, format := range []bootstrapv1.Format{bootstrapv1.CloudConfig, bootstrapv1.Ignition} {
			for _, airGapped := range []bool{false, true} {
				in := role()
				in.Limit = awsLimit
				in.Config.GzipUserData = ptr.To(true)
				if in.CAs != nil {
					in.CAs = realisticCAs()
				}
				in.Config.AgentConfig.Format, in.Config.AgentConfig.AirGapped = format, airGapped
				text := noise(12 << 10)
				if format == bootstrapv1.Ignition {
					text = strings.Repeat(noise(4<<10), 3) // its gzip stream is in base64
				}
				for i, path := range []string{"/etc/a", "/etc/b", "/etc/c"} {
					in.Config.Files = append(in.Config.Files, bootstrapv1.File{Path: path, Content: text[i<<12 : (i+1)<<12]})
				}
				out, err := Bootstrap(in)
				if err != nil {
					t.Fatalf("%s, %s, air-gapped %t: %v", in.Role, format, airGapped, err)
				}
				if len(out.Data) > awsLimit.Bytes {
					t.Errorf("%s, %s, air-gapped %t: %d bytes", in.Role, format, airGapped, len(out.Data))
				}
			}
		}
	}
}

// The limits are the smallest sizes that release 40c0df65 has rendered for this worker. A pool of workers that had just
// enough room must still get machines.
func TestWhatHasFittedStillFits(t *testing.T) {
	for _, c := range []struct {
		format bootstrapv1.Format
		gzip   bool
		limit  int
	}{
		{bootstrapv1.CloudConfig, false, 14212}, {bootstrapv1.CloudConfig, true, 4746},
		{bootstrapv1.Ignition, false, 6168}, {bootstrapv1.Ignition, true, 6233},
	} {
		in := worker()
		in.Config.AgentConfig.Format, in.Config.GzipUserData, in.Limit = c.format, &c.gzip, Limit{Bytes: c.limit, Reason: "of a test"}
		out, err := Bootstrap(in)
		warnings := fmt.Sprint(out.Warnings)
		if err != nil || !strings.Contains(warnings, "protects the first start") || !strings.Contains(warnings, "pins the node name") {
			t.Errorf("%+v: warnings %s, error %v", c, warnings, err)
		}
	}
}

// realisticCAs returns CAs with a realistic size, which compress as badly as real ones.
func realisticCAs() *CAs {
	text, next := noise(8<<10), 0
	pem := func(kind string, bytes int) []byte {
		next += bytes
		return []byte("-----BEGIN " + kind + "-----\n" + text[next-bytes:next] + "\n-----END " + kind + "-----\n")
	}
	pair := func() KeyPair { return KeyPair{Cert: pem("CERTIFICATE", 560), Key: pem("EC PRIVATE KEY", 164)} }
	return &CAs{Server: pair(), Client: pair(), EtcdServer: pair(), EtcdPeer: pair()}
}

func TestSizeLimit(t *testing.T) {
	large := func(in *Input) {
		text := noise(24 << 10)
		in.Config.Files = []bootstrapv1.File{{Path: "/etc/large", Content: text}, {Path: "/etc/small", Content: text[:2048]}}
		in.Config.AgentConfig.AdditionalUserData.Data = map[string]string{"users": `["` + text[:1000] + `"]`}
	}
	for name, c := range map[string]struct {
		change func(*Input)
		want   []string
	}{
		"no limit": {large, nil},
		"compressed enough": {func(in *Input) {
			in.Config.Files = []bootstrapv1.File{{Path: "/a", Content: strings.Repeat("a", 1<<19)}}
			in.Config.GzipUserData = ptr.To(true)
		}, nil},
		"to be compressed": {func(in *Input) {
			in.Config.Files = []bootstrapv1.File{{Path: "/a", Content: strings.Repeat("a", 1<<19)}}
			in.Limit = awsLimit
		}, []string{"because the infrastructure is an AWSMachinePool: set gzipUserData: true"}},
		"too large": {func(in *Input) { large(in); in.Limit = awsLimit }, []string{
			"but the maximum is 16384 because the infrastructure is an AWSMachinePool: remove large", "the largest parts are /etc/large (24577), /etc/rancher/rke2/bootstrap.sh (",
		}},
		"too large and compressed": {
			func(in *Input) { large(in); in.Limit = awsLimit; in.Config.GzipUserData = ptr.To(true) },
			[]string{"the maximum is 16384"},
		},
		"too large for a Secret": {
			func(in *Input) {
				in.Config.Files = []bootstrapv1.File{{Path: "/a", Content: strings.Repeat("a", 1<<20)}}
			},
			[]string{"the maximum is 1048576 because a Secret has this maximum size: set gzipUserData", "the largest parts are /a (1048577)"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			in := joiningServer()
			if c.want == nil && name == "compressed enough" {
				in.Limit = awsLimit
			}
			c.change(&in)
			_, err := Bootstrap(in)
			if (err == nil) != (c.want == nil) {
				t.Fatalf("%v", err)
			}
			for _, want := range c.want {
				if !strings.Contains(err.Error(), want) {
					t.Errorf("%v\nwithout: %s", err, want)
				}
			}
		})
	}
}
