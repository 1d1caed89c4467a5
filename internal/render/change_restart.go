package render

import (
	"encoding/json"
	"strings"

	"github.com/drover-project/drover/internal/render/hostchange"
)

// Restart returns the change that restarts a node as it is. Of in, only Role, Version and the data directory count.
func Restart(in Input) hostchange.Change {
	return hostchange.Change{
		Service: in.Role.service(), DataDir: in.dataPath(), From: in.Version.String(), To: in.Version.String(),
		Source: hostchange.Source{AirGapped: true}, Reversible: true,
	}
}

// DataDirOf returns the data directory that RKE2 reports in the annotations of its Node. The arguments there include
// config.yaml, and have each value as an item of its own (k3s: pkg/nodeconfig). The second result is false without a report.
func DataDirOf(annotations map[string]string) (string, bool) {
	var args []string
	if json.Unmarshal([]byte(annotations["rke2.io/node-args"]), &args) != nil || len(args) == 0 {
		return "", false
	}
	dir := defaultDataDir
	var env map[string]string
	if json.Unmarshal([]byte(annotations["rke2.io/node-env"]), &env) == nil && env["RKE2_DATA_DIR"] != "" {
		dir = env["RKE2_DATA_DIR"]
	}
	for i, arg := range args[:len(args)-1] {
		if arg == "--data-dir" || arg == "-d" {
			dir = args[i+1]
		}
	}
	return dir, strings.HasPrefix(dir, "/")
}
