package render

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/drover-project/drover/internal/input/effective"
	"github.com/drover-project/drover/internal/input/spelling"
	"github.com/drover-project/drover/internal/release"
)

// managedKeys are the keys that Drover's decisions depend on, as patterns, with the advice for the user.
var managedKeys = []struct {
	patterns []string
	advice   string
}{
	{[]string{"token", "token-file"}, "use the Secret <cluster>-token"},
	{[]string{"agent-token", "agent-token-file"}, "use the Secret <cluster>-token-agent"},
	{[]string{"server"}, "use registrationMethod and registrationAddress of the RKE2ControlPlane"},
	{[]string{"cluster-init"}, "remove the key, because the first server starts the cluster"},
	{[]string{"cluster-reset*"}, "use an RKE2Restore"},
	{[]string{"config"}, "use a file in " + configPath + ".d"},
	{[]string{"with-node-id"}, "use agentConfig.nodeName"},
	{[]string{"datastore-*", "disable-etcd"}, "use serverConfig.externalDatastoreSecret"},
	{[]string{"etcd-s3-timeout"}, "use a file in " + configPath + ".d, because RKE2 then ignores the Secret with the credentials"},
	{[]string{"etcd-s3-retention"}, "use serverConfig.etcd.backupConfig.retention"},
	{[]string{"etcd-s3*"}, "use serverConfig.etcd.backupConfig.s3"},
	{
		[]string{"disable-agent", "disable-apiserver", "disable-controller-manager"},
		"remove the key, because a server is healthy only with this component",
	},
}

// closedLists are the lists that only their field extends, because Drover validates, compares or reads the items.
var closedLists = []string{
	"cluster-cidr", "cluster-dns", "cni", "etcd-arg", "ingress-controller", "node-label", "node-taint", "service-cidr",
}

// managedKey returns the advice for one of the managedKeys, and is empty for another key.
func managedKey(name string) string {
	for _, managed := range managedKeys {
		for _, pattern := range managed.patterns {
			if ok, _ := path.Match(pattern, name); ok {
				return fmt.Sprintf("Drover manages %s: %s", name, managed.advice)
			}
		}
	}
	return ""
}

// refusedKey returns the reason why extraConfig can't have a key, empty if the key is allowed.
func refusedKey(in *Input, name string, appends bool) string {
	if long, ok := effective.ShortKeys[name]; ok {
		return cmp.Or(refusedKey(in, long, appends), "use the full name "+long)
	}
	if advice := managedKey(name); advice != "" {
		return advice
	}
	known, ok := keyTable[name]
	if !ok {
		return ""
	}
	source := fieldOf(name, in.Role == Worker && !known.serversOnly)
	extendsOpenList := appends && known.kind == listKey && !slices.Contains(closedLists, name)
	switch {
	case known.serversOnly && in.isKnownWorker():
		return "is valid for servers only: set the key or its field in the RKE2ControlPlane"
	case source != "" && !extendsOpenList:
		return "has a field of its own: use " + source
	case appends && known.kind != listKey:
		return "is no list: remove the plus"
	}
	return ""
}

// sources returns all rows that can name a key.
var sources = sync.OnceValue(func() []Field { return append(Fields(), OtherSources()...) })

// fieldOf returns the field or other source of a key, empty if there is none. With ofWorkers, only the fields that reach
// workers count.
func fieldOf(name string, ofWorkers bool) string {
	for _, f := range sources() {
		if slices.Contains(f.Keys, name) && (!ofWorkers || slices.Contains(f.Roles, Worker)) {
			return f.Path
		}
	}
	return ""
}

// unknownKey returns the warning about a key that is not in the table.
func unknownKey(in *Input, name string) string {
	text := fmt.Sprintf("is no key of RKE2 1.%d to 1.%d, and RKE2 ignores unknown keys", release.FirstMinor, release.LastMinor)
	if release.Covers(in.Version) {
		text = fmt.Sprintf("is no known key of RKE2 %s, and RKE2 ignores unknown keys", in.Version)
	}
	letters := strings.NewReplacer("-", "", "_", "", ".", "")
	given := letters.Replace(strings.ToLower(name))
	nearest, least := "", min(len(given)/3, 2)+1
	for _, known := range sortedKeys(keyTable) {
		if d := spelling.Distance(given, letters.Replace(known)); d < least {
			nearest, least = known, d
		}
	}
	if nearest == "" {
		return text
	}
	return text + ": the nearest key is " + nearest
}
