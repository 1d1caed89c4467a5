package render

import (
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// dataImages are the keys for the images of the components that decide the format of the stored data.
var dataImages = []string{"etcd-image", "kube-apiserver-image"}

// changesDataImage reports whether a change sets, changes or removes the image of etcd or the API server. A tag does
// not tell reliably which version an image has, so the previous image may be unable to read the data afterwards.
func changesDataImage(was, want *hostState) bool {
	if slices.ContainsFunc(changedKeys(was, want), func(name string) bool { return slices.Contains(dataImages, name) }) {
		return true
	}
	return slices.ContainsFunc(changedFiles(was, want), func(target string) bool {
		return matches(strings.ToLower(target), configPath+".d/*.yaml", configPath+".d/*.yml") &&
			!slices.Equal(was.dataImagesIn(target), want.dataImagesIn(target))
	})
}

// dataImagesIn returns the keys of dataImages in a file of config.yaml.d, with their values. A file that can't be read
// is an obstacle.
func (s *hostState) dataImagesIn(target string) []string {
	f := s.files[target]
	var keys map[string]any
	if content, err := f.unpacked(); err != nil || yaml.Unmarshal(content, &keys) != nil {
		return nil
	}
	var found []string
	for _, name := range sortedKeys(keys) {
		if slices.Contains(dataImages, strings.TrimSuffix(name, "+")) {
			found = append(append(found, name), dropInItems(keys[name])...)
		}
	}
	return found
}
