package render

import (
	"cmp"
	"encoding/json"
	"strings"

	"github.com/drover-project/drover/internal/input/effective"
	"github.com/drover-project/drover/internal/render/hostchange"
)

// Restart returns the change that restarts a node as it is. Of in, only Role, Version and the data directory count.
func Restart(in Input) hostchange.Change {
	return hostchange.Change{
		Service: in.Role.service(), DataDir: in.dataPath(), From: in.Version.String(), To: in.Version.String(),
		Source: hostchange.Source{AirGapped: true}, Reversible: true,
	}
}

// Reported returns the configuration that RKE2 reports in the annotations of its Node. The arguments there include
// config.yaml, and have each value as an item of its own (k3s: pkg/nodeconfig). The second result is false without a report.
func Reported(annotations map[string]string) (effective.Config, bool) {
	var config effective.Config
	var args []string
	if json.Unmarshal([]byte(annotations["rke2.io/node-args"]), &args) != nil || len(args) == 0 {
		return config, false
	}
	for i := 0; i < len(args); i++ {
		if !strings.HasPrefix(args[i], "-") {
			continue
		}
		key, value := effective.KeyOf(strings.TrimLeft(args[i], "-")), ""
		// On the command line, an option that is true or false needs no value.
		isLast := i+1 == len(args)
		if keyTable[key].kind == flagKey && (isLast || strings.HasPrefix(args[i+1], "-")) {
			value = "true"
		} else if !isLast {
			i++
			value = args[i]
		}
		if value != "" {
			config.Append(key, effective.Item{Text: value})
		}
	}
	return config, true
}

// DataDirOf returns the data directory that RKE2 reports in the annotations of its Node. The second result is false
// without a report.
func DataDirOf(annotations map[string]string) (string, bool) {
	config, isReported := Reported(annotations)
	if !isReported {
		return "", false
	}
	dir := defaultDataDir
	var env map[string]string
	if json.Unmarshal([]byte(annotations["rke2.io/node-env"]), &env) == nil && env["RKE2_DATA_DIR"] != "" {
		dir = env["RKE2_DATA_DIR"]
	}
	dir = cmp.Or(config.Value("data-dir").Text, dir)
	return dir, strings.HasPrefix(dir, "/")
}
