package reference

import (
	"fmt"
	"strings"

	"github.com/drover-project/drover/internal/render"
)

const extraConfigText = `
## Keys of extraConfig

[Configure nodes](../settings.md#keys-without-a-field) has an example. The field has at most 128 keys, each with at most 63 characters.
A value is a string, a boolean, a number or a list, with at most 16 KiB. 'null', '""' and '[]' mean "not set".

A key that is unknown, or too new for the release, gets a warning. Drover writes the key, and RKE2 ignores it.
A key that has a field, a short name such as 'i', and a value of the wrong type are refused.
A key for servers is refused in an RKE2ConfigTemplate. The RKE2Config of a worker gets no bootstrap data with such a key, and the condition 'DataSecretAvailable' names the key.
A [frozen key](#keys) may move between its field, 'extraConfig' and a file in 'config.yaml.d' if its value stays. If a command or a referenced file may set the key, you get a warning instead of a refusal.

A key with a plus cannot append to these lists, because Drover validates or reads their items: %s.

These keys are refused, because the decisions of Drover depend on them:

| Keys | Instead |
|---|---|
`

const syntaxText = `
## Syntax of values

[Admission](../admission.md) refuses a value with which a node cannot start, and warns if the node runs anyway.
The rules apply to what RKE2 reads, from a field, from 'extraConfig' or from a file in 'config.yaml.d'. A value that such a file replaces gets a warning, and a file that is no YAML is refused. The settings of a disabled component give only warnings.
Drover does not check whether a flag of Kubernetes has ever existed, or whether 'clusterDNS' is in the service network.

| Field | Refused | Warning |
|---|---|---|
`

const valuesText = `
### Arguments of etcd

RKE2 writes the arguments of etcd to a configuration file, and guesses the type of each value. So some values from the manual of etcd stop etcd:

| Instead of | Write |
|---|---|
| 'auto-compaction-retention=1' (hours) | 'auto-compaction-retention=1h' |
| 'auto-compaction-retention=1000' (revisions) | 'auto-compaction-retention=1000ns' |
| 'grpc-keepalive-timeout=20s', and other durations | nanoseconds: 'grpc-keepalive-timeout=20000000000' |
| 'cipher-suites=A,B', 'log-outputs=stderr' | a list: 'cipher-suites=[A,B]' |
| 'quota-backend-bytes=8GB', 'heartbeat-interval=500ms' | a number without a unit |

'force-new-cluster=true' is refused, because each restart would remove all other members. 'advertise-client-urls' gets a warning, because it can [hide or imitate the move of a server](../design/hosts.md#another-address).

### Values that are replaced

An invalid value is not refused if cloud-init or your commands may replace the value before RKE2 starts.

| The invalid part of the value | Result |
|---|---|
| contains an expression of cloud-init, such as '{{ ds.meta_data.zone }}' | accepted |
| is an argument of 'sed', 'perl', 'awk', 'yq', 'envsubst' or 'replace', in 'preRKE2Commands', a file or user data that names 'config.yaml' or '/etc/rancher' | accepted |
| occurs in commands, a file or user data with one of these tools or names; or one of these tools edits the key of the value | warning |
| looks like a placeholder ('${ZONE}', '__zone__', '@zone@', 'NODE_IP'), and the spec has commands, files or user data | warning |
| belongs to a key of 'config.yaml' that your commands or scripts also set, or that a later file in 'config.yaml.d' with 'contentFrom' may set | warning |
`

// writeValues writes the sections about the keys and values that admission accepts.
func writeValues(b *strings.Builder) {
	fmt.Fprintf(b, markdown(extraConfigText), quoted(render.ClosedLists()))
	for _, managed := range render.ManagedKeys() {
		fmt.Fprintf(b, "| %s | %s |\n", quoted(managed.Patterns), strings.ReplaceAll(managed.Advice, "<", `\<`))
	}
	b.WriteString(markdown(syntaxText))
	for _, row := range render.Syntaxes() {
		name := quoted(row.Fields)
		if len(row.Parts) > 0 {
			name = quoted(row.Parts) + " in " + name
		}
		fmt.Fprintf(b, "| %s | %s | %s |\n", name, row.Refused, row.Warning)
	}
	b.WriteString(markdown(valuesText))
}
