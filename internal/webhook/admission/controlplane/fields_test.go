package controlplane

import (
	"reflect"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

// withoutRule contains the texts that admission does not check, with the reason. {} is the value of a map, and {key} is
// its key.
var withoutRule = map[string]string{
	`(pre|post)RKE2Commands\[\]|files\[\]\.(path|content)`:                                                        "free text",
	`.*\.(nodeAnnotations|extraEnv|rewrite)\{\}|.*\.additionalUserData\.data\{key\}`:                              "free text",
	`agentConfig\.kubeletPath|.*\.backupConfig\.directory`:                                                        "any path, also a relative one",
	`machineTemplate\.metadata\.annotations\{\}`:                                                                  "free text",
	`.*\.(bucketLookupType|cisProfile|cni|provider|method|snapshotBefore)|registrationMethod|files\[\]\.encoding`: "the schema lists the values",
	`.*\.(kubernetesComponents|pluginComponents|ingressController)\[\]|rollout\.inPlace\.mode`:                    "the schema lists the values",
	`.*\.(scriptChecksum|resolvConfPath)|machineTemplate\.spec\.(infrastructureRef|readinessGates).*`:             "the schema has a pattern",
	`machineTemplate\.spec\.taints\[\]\.(value|effect|propagation)|rollout\.healthChecks\[\]\.name`:               "the schema has a pattern",
}

// nonsense is wrong in every syntax, and is no placeholder.
const nonsense = "-ä (://: [/"

// TestEveryTextHasARule sets one text of the API after the other to nonsense, and expects a new finding about the field.
func TestEveryTextHasARule(t *testing.T) {
	used := map[string]bool{}
	eachText(reflect.TypeFor[spec](), "", func(path string, set func(reflect.Value, string)) {
		path = strings.TrimPrefix(path, ".")
		for pattern := range withoutRule {
			if regexp.MustCompile("^(?:" + pattern + ")$").MatchString(path) {
				used[pattern] = true
				return
			}
		}
		cp := written(t, "{registrationMethod: address, registrationAddress: a}")
		cp.Spec.AgentConfig.AirGapped = strings.HasSuffix(path, "airGappedChecksum")
		set(reflect.ValueOf(&cp.Spec).Elem(), nonsense)
		found := Validate(nil, cp, nil)
		texts := found.Warnings
		for _, err := range found.Errors {
			texts = append(texts, err.Field)
		}
		// Findings contain the indexes and keys.
		name := regexp.MustCompile(regexp.MustCompile(`\\\[\\\]|\\\{(key)?\\\}`).ReplaceAllLiteralString(regexp.QuoteMeta(path), `(\[.*\])?`))
		if !name.MatchString(strings.Join(texts, "\n")) {
			t.Errorf("%s accepts every text: add a rule, or add the field to withoutRule; findings: %q", path, texts)
		}
	})
	for pattern := range withoutRule {
		if !used[pattern] {
			t.Errorf("no field matches %s", pattern)
		}
	}
}

// eachText calls visit for each string in a type, with a function that sets the string in a value of the type.
func eachText(typ reflect.Type, path string, visit func(path string, set func(reflect.Value, string))) {
	inside := func(inner reflect.Type, path string, enter func(outer reflect.Value, fill func(reflect.Value))) {
		eachText(inner, path, func(path string, set func(reflect.Value, string)) {
			visit(path, func(v reflect.Value, text string) { enter(v, func(v reflect.Value) { set(v, text) }) })
		})
	}
	switch typ.Kind() {
	case reflect.String:
		visit(path, reflect.Value.SetString)
	case reflect.Pointer:
		inside(typ.Elem(), path, func(v reflect.Value, fill func(reflect.Value)) { v.Set(reflect.New(typ.Elem())); fill(v.Elem()) })
	case reflect.Slice:
		inside(typ.Elem(), path+"[]", func(v reflect.Value, fill func(reflect.Value)) { v.Set(reflect.MakeSlice(typ, 1, 1)); fill(v.Index(0)) })
	case reflect.Map:
		put := func(v reflect.Value, key string, item reflect.Value) {
			v.Set(reflect.MakeMap(typ))
			v.SetMapIndex(reflect.ValueOf(key), item)
		}
		visit(path+"{key}", func(v reflect.Value, text string) { put(v, text, reflect.Zero(typ.Elem())) })
		inside(typ.Elem(), path+"{}", func(v reflect.Value, fill func(reflect.Value)) {
			item := reflect.New(typ.Elem()).Elem()
			fill(item)
			put(v, "a", item)
		})
	case reflect.Struct:
		for i := range typ.NumField() {
			f := typ.Field(i)
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			// Drover reads only these two fields of a reference.
			if (name == "" && !f.Anonymous) || (typ == reflect.TypeFor[corev1.ObjectReference]() && name != "name" && name != "namespace") {
				continue
			}
			inside(f.Type, strings.TrimSuffix(path+"."+name, "."), func(v reflect.Value, fill func(reflect.Value)) {
				if path := v.FieldByName("Path"); path.IsValid() {
					path.SetString("/a") // A file without a path is ignored.
				}
				fill(v.Field(i))
			})
		}
	}
}
