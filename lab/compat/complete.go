package compat

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// infrastructureGroup is the API group of infrastructure providers.
const infrastructureGroup = "infrastructure.cluster.x-k8s.io"

// placeholder is the value for settings that a sample leaves to the user.
const placeholder = "stands in for the user's own"

// contents are the values of keys that must have a certain form.
var contents = map[string]string{"encryptionKey": base64.StdEncoding.EncodeToString(make([]byte, 32))}

// complete adds objects that the sample references and the file does not contain. The objects come from the nearest
// file that contains them, or are empty.
func complete(s *sample, samples []*sample) {
	c := &completion{sample: s, samples: samples}
	c.others = nearest(s, samples)
	for _, o := range slices.Clone(s.objects) {
		if isA(o, controlPlaneKind) {
			c.addCluster(o)
			if !slices.ContainsFunc(needs(o), func(n need) bool { return n.kind.Group == infrastructureGroup }) {
				c.add(standInTemplate)
			}
		}
		c.follow(o)
	}
}

type completion struct {
	*sample
	samples []*sample
	// others are the other samples, the nearest first. Objects are searched in this order.
	others []*sample
}

// follow adds the referenced objects of an object, recursively.
func (c *completion) follow(o *unstructured.Unstructured) {
	for _, n := range needs(o) {
		c.add(n)
	}
}

// take adds an object of another file. Its references are resolved near that file, because names repeat in a
// repository.
func (c *completion) take(o *unstructured.Unstructured, from *sample) {
	c.added = append(c.added, o)
	before := c.others
	c.others = append([]*sample{from}, nearest(from, c.samples)...)
	c.follow(o)
	c.others = before
}

// nearest returns the other samples: first the samples of the same directory, then of the parent directory, and so on.
func nearest(s *sample, samples []*sample) []*sample {
	distance := func(other *sample) int {
		folders := 0
		for dir := path.Dir(s.path); dir != "." && !strings.HasPrefix(other.path, dir+"/"); dir = path.Dir(dir) {
			folders++
		}
		return folders*100 + strings.Count(other.path, "/")
	}
	others := slices.DeleteFunc(slices.Clone(samples), func(other *sample) bool { return other == s })
	slices.SortStableFunc(others, func(a, b *sample) int { return distance(a) - distance(b) })
	return others
}

// need is an object that another object references.
type need struct {
	kind schema.GroupVersionKind
	name string
	keys []string // of a Secret or ConfigMap
}

// standInTemplate is the infrastructure template for control planes without one, such as excerpts of a manual.
var standInTemplate = need{kind: schema.GroupVersionKind{Group: infrastructureGroup, Version: newVersion, Kind: "StandInMachineTemplate"}, name: "servers"}

// referents contains the fields of Drover's kinds that reference a Secret or ConfigMap, with the required keys.
var referents = map[string]need{
	"authSecret":                       {kind: secretKind, keys: []string{"username", "password"}},
	"tlsConfigSecret":                  {kind: secretKind, keys: []string{"tls.crt", "tls.key", "ca.crt"}},
	"auditPolicySecret":                {kind: secretKind, keys: []string{"audit-policy.yaml"}},
	"s3CredentialSecret":               {kind: secretKind, keys: []string{"aws_access_key_id", "aws_secret_access_key"}},
	"endpointCAsecret":                 {kind: secretKind, keys: []string{"ca.pem"}},
	"externalDatastoreSecret":          {kind: secretKind, keys: []string{"endpoint"}},
	"encryptionKeySecret":              {kind: secretKind, keys: []string{"encryptionKey"}},
	"manifestsConfigMapReference":      {kind: configMapKind, keys: []string{"manifest.yaml"}},
	"cloudProviderConfigMap":           {kind: configMapKind, keys: []string{"cloud-config"}},
	"imageCredentialProviderConfigMap": {kind: configMapKind, keys: []string{"credential-config.yaml", "credential-provider-binaries"}},
	"resolvConf":                       {kind: configMapKind, keys: []string{"resolv.conf"}},
}

var (
	secretKind    = schema.GroupVersionKind{Version: "v1", Kind: "Secret"}
	configMapKind = schema.GroupVersionKind{Version: "v1", Kind: "ConfigMap"}
)

// needs returns the references of an object.
func needs(o *unstructured.Unstructured) []need {
	var all []need
	visit(o.Object["spec"], "", func(field string, m map[string]any) {
		name, _ := m["name"].(string)
		kind, _ := m["kind"].(string)
		to, ours := referents[field]
		key, hasKey := m["key"].(string)
		switch {
		case name == "":
		case ours && isOurs(o):
			to.name = name
			all = append(all, to)
		case hasKey && isOurs(o) && (field == "secret" || field == "configMap"):
			// The key is part of the reference only in the source of a file.
			of := map[string]schema.GroupVersionKind{"secret": secretKind, "configMap": configMapKind}[field]
			all = append(all, need{kind: of, name: name, keys: []string{key}})
		case kind != "" && groupVersionOf(m).Group != "" && (strings.HasSuffix(field, "Ref") || field == "ref"):
			all = append(all, need{kind: groupVersionOf(m).WithKind(kind), name: name})
		}
	})
	for _, named := range []struct {
		kind schema.GroupVersionKind
		path []string
	}{
		{classKind, []string{"spec", "topology", "class"}},
		{classKind, []string{"spec", "topology", "classRef", "name"}},
		{clusterKind, []string{"spec", "clusterName"}},
	} {
		if name, _, _ := unstructured.NestedString(o.Object, named.path...); name != "" {
			all = append(all, need{kind: named.kind, name: name})
		}
	}
	return all
}

// groupVersionOf returns the group of a reference, and the version if the reference has one.
func groupVersionOf(reference map[string]any) schema.GroupVersion {
	text, _ := reference["apiVersion"].(string)
	if text == "" {
		text, _ = reference["apiGroup"].(string)
		text, _, _ = strings.Cut(text, "/")
		return schema.GroupVersion{Group: text, Version: newVersion}
	}
	group, version, _ := strings.Cut(text, "/")
	return schema.GroupVersion{Group: group, Version: version}
}

// standIn returns an object that meets the need, or nil if only users can write such an object.
func (n need) standIn(namespace string) *unstructured.Unstructured {
	o := &unstructured.Unstructured{Object: map[string]any{}}
	switch {
	case len(n.keys) > 0:
		data := map[string]any{}
		for _, key := range n.keys {
			data[key] = cmp.Or(contents[key], placeholder)
		}
		o.Object[map[string]string{"Secret": "stringData", "ConfigMap": "data"}[n.kind.Kind]] = data
	case n.kind.Group == infrastructureGroup:
		o.Object["spec"] = map[string]any{"template": map[string]any{"spec": map[string]any{}}}
	case n.kind == clusterKind:
		// No other file contains an infrastructure cluster for this Cluster.
		o.Object["spec"] = map[string]any{
			"infrastructureRef": map[string]any{"apiGroup": infrastructureGroup, "kind": "StandInCluster", "name": n.name},
		}
	default:
		return nil
	}
	o.SetGroupVersionKind(n.kind)
	o.SetNamespace(namespace)
	o.SetName(n.name)
	return o
}

func (n need) isMet(o *unstructured.Unstructured) bool {
	return o.GetName() == n.name && isA(o, n.kind)
}

// add adds an object unless the sample contains the object.
func (c *completion) add(n need) {
	if !c.find(n.kind, n.isMet) {
		c.make(n)
	}
}

// addCluster adds the Cluster of a control plane.
func (c *completion) addCluster(controlPlane *unstructured.Unstructured) {
	owns := func(o *unstructured.Unstructured) bool {
		kind, _, _ := unstructured.NestedString(o.Object, "spec", "controlPlaneRef", "kind")
		name, _, _ := unstructured.NestedString(o.Object, "spec", "controlPlaneRef", "name")
		return isA(o, clusterKind) && kind == controlPlane.GetKind() && name == controlPlane.GetName()
	}
	if c.find(clusterKind, owns) {
		return
	}
	cluster := c.make(need{kind: clusterKind, name: controlPlane.GetName()})
	reference := map[string]any{"apiGroup": controlPlaneGroup, "kind": controlPlane.GetKind(), "name": controlPlane.GetName()}
	cluster.Object["spec"].(map[string]any)["controlPlaneRef"] = reference
}

// make adds a placeholder for an object that no file contains, and returns the placeholder.
func (c *completion) make(n need) *unstructured.Unstructured {
	o := n.standIn(c.name)
	if o != nil {
		c.added = append(c.added, o)
		c.notes = append(c.notes, describe(o)+" is in no file; one was made")
		c.follow(o)
	}
	return o
}

// find reports whether the sample or another file contains a matching object. The object of another file is added.
func (c *completion) find(kind schema.GroupVersionKind, wanted func(*unstructured.Unstructured) bool) bool {
	if slices.ContainsFunc(c.objects, wanted) || slices.ContainsFunc(c.added, wanted) {
		return true
	}
	for _, other := range c.others {
		if !bytes.Contains(other.raw, []byte(kind.Kind)) {
			continue
		}
		// A file that is no manifest has no objects.
		objects, _, _ := other.objectsFor(c.name)
		if i := slices.IndexFunc(objects, wanted); i >= 0 {
			c.take(objects[i], other)
			return true
		}
	}
	return false
}
