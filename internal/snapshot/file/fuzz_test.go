package file_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/snapshot/file"
)

// FuzzSnapshotFiles damages a real snapshot. After damage in transit, the file is refused or is the original. After
// damage from before the checksum, the file is refused or gives an intact copy of the same cluster.
func FuzzSnapshotFiles(f *testing.F) {
	whole := unzip(f, rke2)
	packed, err := os.ReadFile(rke2)
	if err != nil {
		f.Fatal(err)
	}
	for kind := range uint8(3) {
		f.Add(kind, []byte{}, uint16(0))
		f.Add(kind, []byte{0, 10, 0, 1}, uint16(0))
		f.Add(kind, []byte{2, 10, 0, 1, 9, 0, 15, 128}, uint16(32))
	}
	f.Add(uint8(0), []byte{0, 250, 255, 1}, uint16(0))
	f.Fuzz(func(t *testing.T, kind uint8, edits []byte, cut uint16) {
		switch kind % 3 {
		case 0:
			checkTransfer(t, damaged(packed, edits)[:len(packed)-int(cut)], packed, whole)
		case 1:
			checkTransfer(t, damaged(whole, edits)[:len(whole)-int(cut)], whole, whole)
		default:
			checkCopy(t, withChecksum(t, damaged(whole[:len(whole)-sha256.Size], edits)))
		}
	})
}

// damaged applies edits of four bytes: a page, a signed offset and the bits to flip. Small numbers hit the headers of
// pages and both ends of an archive.
func damaged(data, edits []byte) []byte {
	data = bytes.Clone(data)
	for edit := range slices.Chunk(edits[:len(edits)/4*4], 4) {
		offset := int(edit[0])*pageSize + int(int16(binary.LittleEndian.Uint16(edit[1:])))
		data[(offset+len(data))%len(data)] ^= edit[3]
	}
	return data
}

func checkTransfer(t *testing.T, received, sent, unpacked []byte) {
	g, dir := NewWithT(t), t.TempDir()
	path, err := file.Receive(t.Context(), dir, int64(len(received)), send(received))
	if err != nil {
		g.Expect(err).To(MatchError(file.ErrDamaged))
		g.Expect(bytes.Equal(received, sent)).To(BeFalse(), "an intact file is refused")
		g.Expect(os.ReadDir(dir)).To(BeEmpty())
		return
	}
	g.Expect(filepath.Glob(dir + "/*")).To(ConsistOf(path))
	stored, err := os.ReadFile(path)
	g.Expect(err).NotTo(HaveOccurred())
	if !bytes.Equal(stored, unpacked) {
		g.Expect(bytes.Equal(received, sent)).To(BeFalse(), "an intact file is changed")
		g.Expect(file.Inspect(t.Context(), path)).Error().To(MatchError(file.ErrDamaged))
	}
}

func checkCopy(t *testing.T, path string) {
	g := NewWithT(t)
	facts, err := file.Inspect(t.Context(), path)
	if errors.Is(err, file.ErrDamaged) || errors.Is(err, file.ErrNoIdentity) {
		return
	}
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(file.Prepare(t.Context(), path, path+".out")).To(Succeed())
	g.Expect(file.Inspect(t.Context(), path+".out")).To(And(
		HaveField("Revision", BeNumerically(">", facts.Revision)), HaveField("Sealed", facts.Sealed),
		HaveField("ClusterID", facts.ClusterID), HaveField("TokenHash", facts.TokenHash),
		// The copy lacks three keys of the one server.
		HaveField("Keys", And(BeNumerically("<=", facts.Keys), BeNumerically(">=", facts.Keys-3))),
	))
}
