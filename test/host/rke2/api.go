//go:build host

package main

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"k8s.io/client-go/util/jsonpath"
	"sigs.k8s.io/yaml"
)

// apiFolder has a file for each kind of object. The files outlive RKE2, as the static pods and their data do.
const apiFolder = "/var/lib/api/"

type object = map[string]any

// refuses reports whether a component does not start with its arguments.
func refuses(args []string) bool {
	return slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "bad-flag") })
}

// get prints the objects of a kind.
func get(kind, template string) error {
	text, err := os.ReadFile(apiFolder + kind)
	var value any
	path := jsonpath.New(kind).AllowMissingKeys(true)
	if err := errors.Join(err, json.Unmarshal(text, &value), path.Parse(template)); err != nil {
		return err
	}
	return path.Execute(os.Stdout, value)
}

func put(kind string, value object) error {
	text, err := json.Marshal(value)
	return errors.Join(err, os.MkdirAll(apiFolder, 0o700), os.WriteFile(apiFolder+"new", text, 0o600), os.Rename(apiFolder+"new", apiFolder+kind))
}

func readiness(ready bool) []object {
	return []object{{"type": "Other", "status": "Unknown"}, {"type": "Ready", "status": map[bool]string{true: "True", false: "False"}[ready]}}
}

// startComponents writes the manifests of the static pods, and imitates the kubelet's reports. A component with the
// argument "no-manifest" has no manifest. The file name of kubelet-path is the version of that kubelet.
func startComponents(ctx context.Context, c *config, role string) error {
	version, err := ownVersion()
	if err != nil {
		return err
	}
	components := map[string][]string{"kube-proxy": nil}
	if role == "server" {
		apiServer := append([]string{"--encryption-provider-config=" + filepath.Join(c.DataDir, encryptionFile)}, c.APIServerArgs...)
		components = map[string][]string{"etcd": nil, "kube-apiserver": apiServer, "kube-scheduler": c.SchedulerArgs}
	}
	// The UID of a static pod covers its certificates.
	key, err := os.ReadFile(filepath.Join(c.DataDir, "agent/client-kube-proxy.key"))
	if err != nil {
		return err
	}
	uids := map[string]string{}
	for name, args := range components {
		if slices.Contains(c.SchedulerArgs, "old-manifests") {
			break
		}
		if slices.Contains(args, "no-manifest") {
			_ = os.Remove(filepath.Join(c.DataDir, "agent/pod-manifests", name+".yaml")) // missing after the first start
			continue
		}
		uids[name] = fmt.Sprintf("%.16x", sha256.Sum256(fmt.Append(nil, name, version, args, key)))
		image := c.Registry + "/rancher/hardened-kubernetes:" + strings.ReplaceAll(version, "+", "-") + "-build1"
		manifest, err := yaml.Marshal(object{"metadata": object{"uid": uids[name]}, "spec": object{"containers": []object{{"args": args, "image": image}}}})
		err = errors.Join(err, write(filepath.Join(c.DataDir, "agent/pod-manifests", name+".yaml"), string(manifest)))
		if refuses(args) {
			err = errors.Join(err, write(fmt.Sprintf("/var/log/pods/kube-system_%s-%s_%s/%[1]s/0.log", name, c.NodeName, uids[name]),
				fmt.Sprintf("%s stderr F Error: unknown flag: --%s with %s\n", time.Now().Format(time.RFC3339Nano), args[len(args)-1], c.Token)))
		}
		if err != nil {
			return err
		}
	}
	if refuses(c.KubeletArgs) {
		return write(filepath.Join(c.DataDir, "agent/logs/kubelet.log"), "Error: failed to parse kubelet flag\n")
	}
	if c.KubeletPath != "" {
		version = filepath.Base(c.KubeletPath)
	}
	go report(ctx, c.NodeName, version, components, uids)
	return nil
}

// report updates the objects until the context ends. A component with the argument "crash" restarts every two seconds.
// With a scheduler's argument "old-pods" or "old-manifests", the pods from before the restart stay.
func report(ctx context.Context, node, version string, components map[string][]string, uids map[string]string) {
	for tick := 0; ctx.Err() == nil; tick++ {
		var pods []object
		for name, args := range components {
			restarts := 0
			if slices.Contains(args, "crash") {
				restarts = tick / 4
			}
			pods = append(pods, object{
				"metadata": object{"name": name + "-" + node, "annotations": object{"kubernetes.io/config.hash": uids[name]}},
				"status":   object{"conditions": readiness(!refuses(args)), "containerStatuses": []object{{"restartCount": restarts}}},
			})
		}
		var err error
		if !slices.ContainsFunc(components["kube-scheduler"], func(arg string) bool { return strings.HasPrefix(arg, "old-") }) {
			err = put("pods", object{"items": pods})
		}
		_, noCNI := os.Stat("/cni")
		bootID, _ := os.ReadFile("/proc/sys/kernel/random/boot_id")
		info := object{"kubeletVersion": version, "bootID": strings.TrimSpace(string(bootID))}
		if err := errors.Join(err,
			put("node", object{"status": object{"nodeInfo": info, "conditions": readiness(noCNI == nil)}}),
			put("lease", object{"spec": object{"renewTime": time.Now()}}),
		); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
		time.Sleep(500 * time.Millisecond)
	}
}

func write(path, content string) error {
	return errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(content), 0o600))
}
