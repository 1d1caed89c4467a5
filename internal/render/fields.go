package render

import "slices"

// Field describes how one field of the API reaches a node. docs/reference/node-config.md is generated from these rows,
// and errors about a key of config.yaml contain the path of the field.
type Field struct {
	// Path is the JSON path of the field in the spec of an RKE2Config, or of an RKE2ControlPlane for serverConfig. []
	// marks the items of a list, {} the values of a map.
	Path string
	// Roles are the roles of the nodes that the field reaches.
	Roles []Role
	// Keys are the resulting keys of config.yaml.
	Keys []string
	// Files are the files that contain the value. The path may contain <data-dir>, the directory of RKE2's state,
	// <service>, which is "server" or "agent", <registry>, a key of configs, and <key>, a key of a ConfigMap.
	Files []string
	// Elsewhere describes the destination if it is neither a key nor a separate file.
	Elsewhere string
	// Update is how a change of the field reaches a running node, and Why is the reason or the exception.
	Update Update
	Why    string
	// Note is a remark for the generated page.
	Note string
	// Tests are the names of tests for the field, in addition to the test for all rows. The directory of the test's
	// package may follow in parentheses.
	Tests []string
}

// Update is how a change of a field reaches a running node. The zero value counts as Replace.
type Update string

// The kinds of updates.
const (
	// InPlace fields can change on a running host.
	InPlace Update = "in place"
	// Replace fields need a new Machine.
	Replace Update = "replace"
	// Frozen fields can't change in a running cluster: admission refuses the change.
	Frozen Update = "frozen"
)

// Reasons that several rows have.
const (
	noEffect       = "no effect on a running host"
	sourceOnly     = "only the source of the next release"
	firstBoot      = "only the first boot uses the field"
	atRegistration = "counts when the Node registers"
	equalOnServers = "must be equal on all servers"
	ofContainers   = "existing containers depend on the field"
)

// with returns the row with a value in the column Update.
func (f Field) with(update Update, why string) Field {
	f.Update = update
	f.Why = why
	return f
}

// all returns rows with the same value in the column Update.
func all(update Update, why string, rows ...Field) []Field {
	for i := range rows {
		rows[i] = rows[i].with(update, why)
	}
	return rows
}

// Sets of roles.
var (
	everyNode  = []Role{FirstServer, JoiningServer, Worker}
	allServers = []Role{FirstServer, JoiningServer}
	onlyFirst  = []Role{FirstServer}
	onlyWorker = []Role{Worker}
	joining    = []Role{JoiningServer, Worker}
)

// Fields returns a row for every field of RKE2ConfigSpec and RKE2ServerConfig. A field with different destinations on
// different nodes has several rows.
func Fields() []Field {
	fields := append(configFields(), agentFields()...)
	return append(fields, serverFields()...)
}

// configFields returns the fields of RKE2ConfigSpec outside agentConfig.
func configFields() []Field {
	const file = "the file"
	content := []string{"TestUserContentIsKept", "TestIgnitionContentIsKept"}
	encodings := []string{"TestUserEncodings", "TestIgnitionOwnersModesEncodings"}
	attributes := []string{"TestGolden", "TestIgnitionOwnersModesEncodings"}
	secretContent := []string{"TestUserContentIsKept", "TestEveryReferenceIsRead (internal/bootstrap/bootstrapdata)"}
	registryTLS := registriesTLSDir + "/"
	files := []Field{
		{Path: "files[].path", Roles: everyNode, Elsewhere: "path of " + file, Tests: content},
		{Path: "files[].owner", Roles: everyNode, Elsewhere: "owner of " + file, Tests: attributes},
		{Path: "files[].permissions", Roles: everyNode, Elsewhere: "mode of " + file, Tests: attributes},
		{Path: "files[].encoding", Roles: everyNode, Elsewhere: "how content is decoded", Tests: encodings},
		{Path: "files[].content", Roles: everyNode, Elsewhere: "content of " + file, Tests: content},
		{Path: "files[].contentFrom.secret", Roles: everyNode, Elsewhere: "content of " + file, Tests: secretContent},
		{Path: "files[].contentFrom.configMap", Roles: everyNode, Elsewhere: "content of " + file, Tests: secretContent},
	}
	script := func(path string) Field {
		return Field{Path: path, Roles: everyNode, Files: []string{ScriptPath}, Tests: []string{"TestScript"}}
	}
	registries := []Field{
		{Path: "privateRegistriesConfig.mirrors{}.endpoint", Roles: everyNode, Files: []string{registriesPath}},
		{Path: "privateRegistriesConfig.mirrors{}.rewrite", Roles: everyNode, Files: []string{registriesPath}},
		{
			Path: "privateRegistriesConfig.configs{}.authSecret", Roles: everyNode, Files: []string{registriesPath},
			Note: "user name and password, or the identity token",
		},
		{
			Path: "privateRegistriesConfig.configs{}.tls.tlsConfigSecret", Roles: everyNode,
			Files: []string{
				registriesPath, registryTLS + "ca.crt", registryTLS + "tls.crt", registryTLS + "tls.key",
				registryTLS + "<registry>/ca.crt", registryTLS + "<registry>/tls.crt", registryTLS + "<registry>/tls.key",
			},
			Note: "if two registries differ in a file, only the directories of the registries exist", Tests: []string{"TestRegistryTLSPaths"},
		},
		{Path: "privateRegistriesConfig.configs{}.tls.insecureSkipVerify", Roles: everyNode, Files: []string{registriesPath}},
	}
	gzip := Field{
		Path: "gzipUserData", Roles: everyNode, Elsewhere: "compression of the bootstrap data",
		Tests: []string{"TestGzip", "TestIgnitionGzip"},
	}
	return slices.Concat(
		all(InPlace, "only at [some paths](#files)", files...),
		all(Replace, firstBoot, script("preRKE2Commands"), script("postRKE2Commands")),
		all(InPlace, noEffect, script("stopOnCommandFailure")),
		all(InPlace, "", registries...), all(InPlace, noEffect, gzip),
	)
}

// OtherSources returns the sources of settings that are not fields of RKE2ConfigSpec or RKE2ServerConfig.
func OtherSources() []Field {
	caFile := "<data-dir>/server/tls/"
	return []Field{
		{
			Path: "Secret <cluster>-token", Roles: everyNode, Keys: []string{"token"}, Tests: []string{"TestRoles"},
			Note: "joining nodes receive the token with the hash of the server CA; workers receive the token only in adopted clusters",
		},
		{
			Path: "Secret <cluster>-token-agent", Roles: everyNode, Keys: []string{"agent-token", "token"},
			Note:  "agent-token of servers, token of workers",
			Tests: []string{"TestRoles", "TestTokens (internal/bootstrap)"},
		},
		{
			Path: "Secrets <cluster>-ca, -cca, -etcd, -peer-etcd", Roles: onlyFirst, Tests: []string{"TestCAFiles"},
			Files: []string{
				caFile + "server-ca.{crt,key}", caFile + "client-ca.{crt,key}", caFile + "etcd/server-ca.{crt,key}",
				caFile + "etcd/peer-ca.{crt,key}",
			},
		},
		{
			Path: "RKE2ControlPlane spec.registrationMethod, spec.registrationAddress", Roles: joining, Keys: []string{"server"},
			Note: "tls-san of new servers also contains the address", Tests: []string{"TestRoles"}, Update: InPlace, Why: noEffect,
		},
		{
			Path: "RKE2ControlPlane spec.manifestsConfigMapReference", Roles: allServers,
			Files: []string{"<data-dir>/server/manifests/<key>"}, Tests: []string{"TestGolden"},
		},
		{
			Path: "Machine spec.version", Roles: everyNode, Files: []string{ScriptPath}, Tests: []string{"TestScript"},
			Update: InPlace, Why: "except a lower or skipped minor version, and a lower minor version of etcd",
		},
		{
			Path: "Cluster spec.controlPlaneEndpoint.host", Roles: allServers, Keys: []string{"tls-san"},
			Tests: []string{"TestRoles", "TestNoEmptySAN"}, Update: InPlace, Why: "previous hosts stay in the certificates",
		},
		{
			Path: "Cluster spec.clusterNetwork.pods.cidrBlocks", Roles: allServers, Keys: []string{"cluster-cidr"},
			Tests: []string{"TestRoles"},
		},
		{
			Path: "Cluster spec.clusterNetwork.services.cidrBlocks", Roles: allServers, Keys: []string{"service-cidr"},
			Tests: []string{"TestRoles"},
		},
		{
			Path: "Cluster spec.clusterNetwork.serviceDomain", Roles: allServers, Keys: []string{"cluster-domain"},
			Note:  "serverConfig.clusterDomain takes precedence; adopted clusters keep their domain",
			Tests: []string{"TestDomainOfServersWins", "TestDomainOfTheClusterCountsForOurClusters (internal/bootstrap)"},
		},
	}
}
