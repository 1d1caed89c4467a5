package effective

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
)

// ExtraItems returns a value of agentConfig.extraConfig, in JSON, as a list of texts without the white space around
// each text. An item that is not set, or is an object or a list, is empty and keeps its position.
func ExtraItems(raw []byte) []string {
	var value any
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.UseNumber()
	if decoder.Decode(&value) != nil {
		return nil
	}
	list, isList := value.([]any)
	if !isList {
		list = []any{value}
	}
	texts := make([]string, len(list))
	for i, item := range list {
		switch item.(type) {
		case string, bool, json.Number:
			texts[i] = strings.TrimSpace(strings.TrimPrefix(fmt.Sprint(item), "\ufeff"))
		}
	}
	return texts
}
