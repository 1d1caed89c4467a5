//go:build host

package host

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"path"
	"runtime"
	"strings"
	"testing/fstest"

	"github.com/klauspost/compress/zstd"
)

type object = map[string]any

func imageTag(version string) string { return strings.ReplaceAll(version, "+", "-") }

// coreImages returns the images of a release that RKE2 needs without any chart.
func coreImages(version string) []string {
	return []string{
		"rancher/rke2-runtime:" + imageTag(version), "rancher/hardened-kubernetes:" + imageTag(version) + "-build1", "rancher/mirrored-pause:3.6",
	}
}

// pack returns a tar file, compressed as the name says.
func (h *Host) pack(name string, content fstest.MapFS) []byte {
	h.t.Helper()
	var plain, packed bytes.Buffer
	writer := tar.NewWriter(&plain)
	must(h.t, writer.AddFS(content))
	must(h.t, writer.Close())
	var packer io.WriteCloser
	var err error
	switch path.Ext(name) {
	case ".gz":
		packer, err = gzip.NewWriterLevel(&packed, gzip.NoCompression)
	case ".zst":
		packer, err = zstd.NewWriter(&packed, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1))
	default:
		return plain.Bytes()
	}
	must(h.t, err)
	_, err = plain.WriteTo(packer)
	must(h.t, err)
	must(h.t, packer.Close())
	return packed.Bytes()
}

func (h *Host) marshal(value any) []byte {
	h.t.Helper()
	text, err := json.Marshal(value)
	must(h.t, err)
	return text
}

func digest(content []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(content)) }

func (h *Host) imageConfig(layers ...string) []byte {
	return h.marshal(object{"os": "linux", "architecture": runtime.GOARCH, "rootfs": object{"type": "layers", "diff_ids": layers}})
}

// imageArchive returns images in the format of "docker save", as RKE2 publishes them.
func (h *Host) imageArchive(name string, images ...string) []byte {
	content, manifest := fstest.MapFS{}, []object{}
	for i, image := range images {
		layer := h.pack("layer.tar", fstest.MapFS{"name": {Data: []byte(image)}})
		layerName, configName := fmt.Sprint(i, ".tar"), fmt.Sprint(i, ".json")
		content[layerName], content[configName] = &fstest.MapFile{Data: layer}, &fstest.MapFile{Data: h.imageConfig(digest(layer))}
		manifest = append(manifest, object{"Config": configName, "RepoTags": []string{image}, "Layers": []string{layerName}})
	}
	content["manifest.json"] = &fstest.MapFile{Data: h.marshal(manifest)}
	return h.pack(name, content)
}

// publish puts an image into the registry of files/crictl.sh, with a layer for each set of files. As after a real pull,
// the index also names a platform whose content is missing.
func (h *Host) publish(image string, files ...fstest.MapFS) {
	const media = "application/vnd.oci.image."
	content := fstest.MapFS{"oci-layout": {Data: []byte(`{"imageLayoutVersion":"1.0.0"}`)}}
	blob := func(kind string, data []byte) object {
		content["blobs/"+strings.Replace(digest(data), ":", "/", 1)] = &fstest.MapFile{Data: data}
		return object{"mediaType": media + kind, "digest": digest(data), "size": len(data)}
	}
	var layers []object
	var ids []string
	for _, layer := range append(files, fstest.MapFS{"name": {Data: []byte(image)}}) {
		layers, ids = append(layers, blob("layer.v1.tar+gzip", h.pack("layer.gz", layer))), append(ids, digest(h.pack("layer.tar", layer)))
	}
	own := blob("manifest.v1+json", h.marshal(object{"schemaVersion": 2, "config": blob("config.v1+json", h.imageConfig(ids...)), "layers": layers}))
	own["platform"] = object{"os": "linux", "architecture": runtime.GOARCH}
	other := object{"mediaType": media + "manifest.v1+json", "digest": digest(nil), "size": 1, "platform": object{"os": "windows", "architecture": "amd64"}}
	index := blob("index.v1+json", h.marshal(object{"schemaVersion": 2, "manifests": []object{own, other}}))
	_, tag, _ := strings.Cut(path.Base(image), ":")
	index["annotations"] = object{"org.opencontainers.image.ref.name": tag}
	content["index.json"] = &fstest.MapFile{Data: h.marshal(object{"schemaVersion": 2, "manifests": []object{index}})}
	h.Write("/srv/registry/"+path.Base(image), h.pack("image.tar", content), 0o644)
}
