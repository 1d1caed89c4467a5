package file_test

import (
	"encoding/json"
	"path/filepath"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/snapshot/file"
)

// A snapshot from each moment of a rotation gives a copy with one entry, whose password is the token that opens the entry.
func TestSnapshotDuringARotationOfTheToken(t *testing.T) {
	const from, to = "former", "later!"
	m := startMember(t)
	m.delete("/bootstrap/0123456789ab")
	content := func(password, agent string) []byte {
		files := map[string]any{"PasswdFile": map[string]any{
			"Timestamp": "2026-01-02T03:04:05Z", "Content": []byte(agent + ",node,node,rke2:agent\n" + password + ",server,server,rke2:server\n"),
		}}
		for _, name := range []string{"ServerCA", "ClientCA", "ETCDServerCA", "ETCDPeerCA"} {
			files[name], files[name+"Key"] = map[string][]byte{"Content": []byte("x")}, map[string][]byte{"Content": []byte("x")}
		}
		plain, err := json.Marshal(files)
		m.Expect(err).NotTo(HaveOccurred())
		return plain
	}
	put := func(token string, plain []byte) {
		sealed, err := file.Seal(plain, token)
		m.Expect(err).NotTo(HaveOccurred())
		m.put("/bootstrap/"+secrets.TokenHash(token), sealed)
	}
	expect := func(token, agent string, sameBytes bool) {
		t.Helper()
		saved, prepared := m.save(), filepath.Join(t.TempDir(), "prepared")
		facts := m.inspect(saved)
		m.Expect(facts.Open(token)).To(HaveField("AgentToken", agent))
		m.Expect(facts.Prepare(t.Context(), token, file.Nodes{}, saved, prepared)).To(Succeed())
		copied := m.inspect(prepared)
		m.Expect(copied.Keys).To(Equal(1))
		m.Expect(copied.TokenHash).To(Equal(secrets.TokenHash(token)))
		m.Expect(file.Decrypt(copied.Sealed, token)).To(MatchJSON(content(token, agent)))
		m.Expect(string(copied.Sealed) == string(facts.Sealed)).To(Equal(sameBytes))
	}

	put(from, content(from, from))
	put(to, content(from, from))
	expect(from, from, true)
	m.delete("/bootstrap/" + secrets.TokenHash(from))
	expect(to, to, false)
	put(to, content(from, "workers"))
	expect(to, "workers", false)
	put(to, content(to, to))
	expect(to, to, true)

	t.Log("a second entry that was written again is no copy")
	put(from, content(to, to))
	put(from, content(from, from))
	_, err := file.Inspect(t.Context(), m.save())
	m.Expect(err).To(MatchError(ContainSubstring("found 2")))
}
