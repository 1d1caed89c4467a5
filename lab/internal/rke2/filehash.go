package rke2

import (
	"crypto/sha256"
	"encoding/hex"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/client-go/tools/clientcmd"
)

// unhashed are the flags whose files change while a component runs. RKE2 does not hash these files either.
var unhashed = []string{"--audit-log-path", "--encryption-provider-config"}

// hashFiles returns a hash of files, and of the files that arguments name. RKE2 puts such a hash into each static pod,
// so that a changed file replaces the pod at the next start (pkg/podtemplate of rancher/rke2).
func hashFiles(args, files []string) (string, error) {
	files = slices.Clone(files)
	for _, arg := range args {
		flag, path, _ := strings.Cut(arg, "=")
		if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || !filepath.IsAbs(path) || slices.Contains(unhashed, flag) {
			continue
		}
		files = append(files, path)
		if flag == "--kubeconfig" {
			config, err := clientcmd.LoadFromFile(path)
			if err != nil {
				return "", err
			}
			for _, reference := range clientcmd.GetConfigFileReferences(config) {
				files = append(files, *reference)
			}
		}
	}
	slices.Sort(files)
	hash := sha256.New()
	for _, file := range files {
		if file == "" {
			continue
		}
		content, err := os.ReadFile(file)
		if err != nil {
			return "", err
		}
		hash.Write(content)
	}
	return hex.EncodeToString(hash.Sum(nil)), nil
}
