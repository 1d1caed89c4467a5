package render

import "slices"

// dataImages are the keys for the images of the components that decide the format of the stored data.
var dataImages = []string{"etcd-image", "kube-apiserver-image"}

// changesDataImage reports whether a change sets, changes or removes the image of etcd or the API server. A tag does
// not tell reliably which version an image has, so the previous image may be unable to read the data afterwards.
func changesDataImage(was, want *hostState) bool {
	return slices.ContainsFunc(dataImages, func(key string) bool {
		return !slices.Equal(was.effectiveValues(key), want.effectiveValues(key))
	})
}
