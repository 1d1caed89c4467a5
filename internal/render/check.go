package render

import (
	"encoding/base64"
	"errors"
	"strings"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// Check renders the settings of a future machine, with placeholders for unknown content such as Secrets. The relevant
// fields of the input are the settings, the role, Shared and the version, which is zero if unknown. The result contains
// the errors that prevent rendering, and settings without effect.
func Check(in Input) (problems, warnings []Finding) {
	in.Token = "placeholder"
	in.Contents = placeholders(&in.Config)
	if in.Role == FirstServer {
		in.CAs = &CAs{}
	}
	_, err := bootstrap(&in)
	var found Problems
	if err != nil && !errors.As(err, &found) {
		found = Problems{{Text: err.Error()}}
	}
	return append(found, in.found.ofNew...), in.found.warnings
}

// placeholders returns valid placeholder content for all references.
func placeholders(config *bootstrapv1.RKE2ConfigSpec) Contents {
	text := []byte("placeholder")
	contents := Contents{
		Files: map[int][]byte{}, ResolvConf: text, CredentialProviderConfig: text, CredentialProviderBinaries: "/placeholder",
		EncryptionKey: []byte(strings.Repeat("x", 32)), AuditPolicy: text, CloudProviderConfig: text, Datastore: &Datastore{Endpoint: "placeholder"},
	}
	for i := range config.Files {
		if isReferenced(&config.Files[i]) {
			contents.Files[i] = placeholder(config.Files[i].Encoding)
		}
	}
	return contents
}

// placeholder returns empty content in an encoding.
func placeholder(encoding bootstrapv1.Encoding) []byte {
	if encoding != bootstrapv1.Gzip && encoding != bootstrapv1.GzipBase64 {
		return nil
	}
	packed, err := compress(nil)
	if err != nil || encoding == bootstrapv1.Gzip {
		return packed
	}
	return []byte(base64.StdEncoding.EncodeToString(packed))
}
