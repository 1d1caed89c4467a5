package render

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/drover-project/drover/internal/input/jinja"
)

// checkJinja finds the faults of the tags that cloud-init gets. document has the marks of a marked input.
func checkJinja(marked *Input, document string) {
	d := marked.instanceData
	if d.restored > maxRestored {
		return // checkRestored refuses the input.
	}
	var marks, tags []string
	for _, mark := range markNumber.FindAllStringSubmatch(document, -1) {
		if i, err := strconv.Atoi(mark[1]); err == nil && i < len(d.expressions) {
			marks = append(marks, mark[0])
			tags = append(tags, strings.TrimSuffix(d.expressions[i], afterStatement))
		}
	}
	faults := jinja.Check(tags)
	if len(faults) == 0 {
		return
	}
	fields := map[string]string{}
	eachText(marked, func(field, text string) {
		for _, mark := range markNumber.FindAllString(text, -1) {
			fields[mark] = field
		}
	})
	reported := map[Finding]bool{}
	for _, fault := range faults {
		// The expressions of extraConfig get their marks while config.yaml is rendered.
		f := Finding{Field: cmp.Or(fields[marks[fault.Tag]], extraConfigField), Text: fault.Text}
		switch {
		case reported[f]:
		case fault.Certain:
			marked.refuseNew(f.Field, "cloud-init runs none of the bootstrap data, because this Jinja is invalid: %s. %s", f.Text, jinjaAdvice)
		default:
			marked.warn(f.Field, "cloud-init runs none of the bootstrap data if it evaluates this Jinja: %s. %s", f.Text, jinjaAdvice)
		}
		reported[f] = true
	}
}

const jinjaAdvice = "Correct the tag, or put text for another tool between {% raw %} and {% endraw %}"

// openTag matches the start of a tag, and what follows in its line.
var openTag = regexp.MustCompile(`\{[{%][^{\n]*`)

// warnAboutOpenTags names the tags for cloud-init that lack a brace or a quote. They reach the host as text, which may work.
func warnAboutOpenTags(in *Input) {
	eachText(in, func(field, text string) {
		if !hasTemplate([]byte(text)) || !instanceRoot.MatchString(text) {
			return
		}
		if slices.ContainsFunc(openTag.FindAllString(templateToken.ReplaceAllString(text, " "), -1), usesInstance) {
			in.warn(field, "cloud-init does not replace a variable of the instance, because its tag has no end: check the braces and quotes")
		}
	})
}

// eachText visits the texts in which cloud-init replaces expressions, with their fields.
func eachText(in *Input, visit func(field, text string)) {
	eachTextOf("", asJSON(in.Config), visit)
	eachTextOf("serverConfig", asJSON(in.Server), visit)
	contents := &in.Contents
	for i := range in.Config.Files {
		visit(fmt.Sprintf("files[%d].contentFrom", i), string(contents.Files[i]))
	}
	for _, name := range sortedKeys(contents.Manifests) {
		visit("manifestsConfigMapReference", string(contents.Manifests[name]))
	}
	visit("agentConfig.resolvConf", string(contents.ResolvConf))
	visit("agentConfig.imageCredentialProviderConfigMap", string(contents.CredentialProviderConfig))
	visit("serverConfig.auditPolicySecret", string(contents.AuditPolicy))
	visit("serverConfig.cloudProviderConfigMap", string(contents.CloudProviderConfig))
}

// asJSON returns settings as maps and lists with the names of the API, nil if that fails.
func asJSON(settings any) (out any) {
	if data, err := json.Marshal(settings); err == nil {
		_ = json.Unmarshal(data, &out)
	}
	return out
}

func eachTextOf(field string, value any, visit func(field, text string)) {
	switch value := value.(type) {
	case string:
		visit(field, value)
	case []any:
		for i, item := range value {
			eachTextOf(fmt.Sprintf("%s[%d]", field, i), item, visit)
		}
	case map[string]any:
		for _, key := range sortedKeys(value) {
			eachTextOf(strings.TrimPrefix(field+"."+key, "."), value[key], visit)
		}
	}
}
