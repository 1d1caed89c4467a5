package render

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	baseutil "github.com/coreos/butane/base/util"
	"github.com/coreos/ignition/v2/config/v3_6/types"
	"k8s.io/utils/ptr"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// ignition returns the file as an item of storage.files. The file replaces an existing file of the image. The defaults
// are owner root and mode 0644.
func (f *file) ignition() (types.File, error) {
	mode, err := ignitionMode(f.mode)
	if err != nil {
		return types.File{}, err
	}
	contents, err := f.ignitionContents()
	if err != nil {
		return types.File{}, err
	}
	node := types.Node{Path: f.path, Overwrite: ptr.To(true)}
	user, group, _ := strings.Cut(f.owner, ":")
	node.User.ID, node.User.Name = ignitionOwner(user)
	node.Group.ID, node.Group.Name = ignitionOwner(group)
	return types.File{Node: node, FileEmbedded1: types.FileEmbedded1{Mode: mode, Contents: contents}}, nil
}

// ignitionOwner returns a user or group as a number or as a name. If both are nil, the owner is root.
func ignitionOwner(owner string) (*int, *string) {
	if owner == "" {
		return nil, nil
	}
	if id, err := strconv.ParseUint(owner, 10, 31); err == nil {
		return ptr.To(int(id)), nil
	}
	return nil, &owner
}

func ignitionMode(permissions string) (*int, error) {
	mode, err := strconv.ParseUint(cmp.Or(permissions, modePublic), 8, 12)
	if err != nil {
		return nil, errors.New("permissions are not octal")
	}
	if mode&0o7000 != 0 {
		return nil, fmt.Errorf("permissions %q: Ignition does not support setuid, setgid and sticky bits: "+
			"use chmod in preRKE2Commands", permissions)
	}
	return ptr.To(int(mode)), nil
}

// ignitionContents returns the content as a data URL, which preserves every byte. Uncompressed content is compressed if
// that reduces the size, because infrastructure providers limit the size of user data.
func (f *file) ignitionContents() (types.Resource, error) {
	// Content that can't be decoded has already been rejected.
	content, _ := f.decoded()
	var compression *string
	if f.encoding == bootstrapv1.Gzip || f.encoding == bootstrapv1.GzipBase64 {
		compression = ptr.To("gzip")
	}
	source, packed, err := baseutil.MakeDataURL(content, compression, true)
	if err != nil {
		return types.Resource{}, fmt.Errorf("failed to create a data URL: %w", err)
	}
	if compression == nil {
		compression = packed
	}
	return types.Resource{Source: &source, Compression: compression}, nil
}

// checkGzip validates compressed content, because Ignition fails the whole machine if one file can't be decompressed.
func checkGzip(content []byte) error {
	r, err := gzip.NewReader(bytes.NewReader(content))
	if err != nil {
		return fmt.Errorf("failed to read the header: %w", err)
	}
	_, err = io.CopyN(io.Discard, r, maxUnpacked)
	if err != nil && !errors.Is(err, io.EOF) {
		return fmt.Errorf("failed to decompress: %w", err)
	}
	return nil
}
