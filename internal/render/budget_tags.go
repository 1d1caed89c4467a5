package render

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"k8s.io/utils/lru"
)

// Template tags cost far more time than other text, so they have limits of their own.
const (
	// maxTags is the maximum size of all tags, also of those for other tools.
	maxTags = 512 << 10
	// maxLookahead is how much text the search for tags may read again. Each tag without an end is followed to the end of the text.
	maxLookahead = 4 << 20
)

// tagCost is what the search for tags reads: the bytes of the matches, and those beyond each match.
type tagCost struct{ matched, lookahead int }

// tooManyTags returns why the tags in the texts of one machine are too expensive, empty if they are not.
func tooManyTags(texts []string, commands string) string {
	var tags int
	lookahead := tagCostOf(commands).lookahead // each command is also among the texts
	for _, text := range texts {
		cost := tagCostOf(text)
		tags += cost.matched
		lookahead += cost.lookahead
		if lookahead > maxLookahead {
			break
		}
	}
	if lookahead > maxLookahead {
		return "the settings have too many template tags without an end"
	}
	if max(tags, tagCostOf(commands).matched) > maxTags {
		return fmt.Sprintf("the template tags of the settings have more than %d KiB", maxTags>>10)
	}
	// All tags of the commands are read again for each variable.
	inCommands := tagsOf(commands)
	if length := len(strings.Join(inCommands, "")); length*len(slices.DeleteFunc(inCommands, isNoDefinition)) > maxLookahead {
		return "the commands define too many variables for cloud-init"
	}
	return ""
}

func isNoDefinition(tag string) bool { return !definition.MatchString(tag) }

// tagCosts contains the tagCost by the digest of a text, because admission and each observation ask several times.
var tagCosts = lru.New(4096)

func tagCostOf(text string) tagCost {
	if !strings.Contains(text, "{{") && !strings.Contains(text, "{%") {
		return tagCost{}
	}
	digest := sha256.Sum256([]byte(text))
	if known, isKnown := tagCosts.Get(digest); isKnown {
		return known.(tagCost)
	}
	cost := search(templateTag, text)
	cost.lookahead += search(templateToken, text).lookahead
	tagCosts.Add(digest, cost)
	return cost
}

// search returns the cost of finding all matches, or a cost above the limit.
func search(pattern *regexp.Regexp, text string) tagCost {
	var cost tagCost
	for cost.lookahead <= maxLookahead {
		reader := strings.NewReader(text)
		at := pattern.FindReaderIndex(reader)
		if at == nil {
			break
		}
		text = text[at[1]:]
		cost.matched += at[1] - at[0]
		cost.lookahead += len(text) - reader.Len()
	}
	return cost
}
