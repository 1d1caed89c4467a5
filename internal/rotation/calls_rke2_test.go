package rotation

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/workload/supervisor"
)

// This file imitates the supervisor write by write (k3s: pkg/server/handlers/{secrets-encrypt,token}.go and
// pkg/cluster/{storage,bootstrap}.go).

// hidden is in every key and in every error of the supervisor.
const hidden = "hunter2"

// sharedFiles are the files that servers share through the datastore.
type sharedFiles struct {
	providers, keys []string
	stage           string
	password        string
}

func (f sharedFiles) keyFile() []byte {
	if len(f.providers) == 0 {
		return nil
	}
	var keys, providers []any
	for _, name := range f.keys {
		keys = append(keys, map[string]string{"name": name, "secret": hidden})
	}
	for _, name := range f.providers {
		if name == identity {
			providers = append(providers, map[string]any{name: struct{}{}})
		} else {
			providers = append(providers, map[string]any{name: map[string]any{"keys": keys}})
		}
	}
	out, _ := json.Marshal(map[string]any{"resources": []any{map[string]any{"resources": []string{"secrets"}, "providers": providers}}})
	return out
}

func (f sharedFiles) state(stage string) string {
	return fmt.Sprintf("%s-%x", stage, sha256.Sum256(f.keyFile()))
}

// rke2Server is RKE2 on one server.
type rke2Server struct {
	w    *callWorld
	name string
	disk sharedFiles
	// accepts is the token from the start of the process, and token the one with which the process saves.
	accepts, token string
	// pass is the pass over all Secrets that runs in the background.
	pass              func() error
	down, noDatastore bool
	// newerOnDisk is true from a write of the key file until the datastore has that file.
	newerOnDisk bool
	// bareNames is true for a release whose status has no cipher before the name of a key.
	bareNames bool
}

// write fails once if the test has asked for a fault at this write.
func (s *rke2Server) write(name string, do func()) error {
	if s.w.faults[name] > 0 {
		s.w.faults[name]--
		return errors.New(name)
	}
	do()
	return nil
}

func inOrder(steps ...func() error) error {
	for _, step := range steps {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

func (s *rke2Server) ServeHTTP(out http.ResponseWriter, req *http.Request) {
	s.w.mu.Lock()
	defer s.w.mu.Unlock()
	s.w.requests++
	user, password, _ := req.BasicAuth()
	if user == "node" && password == s.accepts && req.URL.Path == "/v1-rke2/readyz" {
		return
	}
	if user != "server" || password != s.accepts || req.URL.Path == "/v1-rke2/readyz" {
		http.Error(out, "not authorized "+password, http.StatusUnauthorized)
		return
	}
	var body struct {
		Stage, NewToken string
		Force, Skip     bool
	}
	_ = json.NewDecoder(req.Body).Decode(&body)
	if body.Force || body.Skip {
		s.w.t.Error("a request has force or skip")
	}
	var err error
	status := http.StatusInternalServerError
	switch req.Method + " " + req.URL.Path {
	case "GET /v1-rke2/server-bootstrap":
		files, ok := s.w.datastore[password]
		if !ok || s.noDatastore {
			files = s.disk
		}
		content := func(b []byte) any { return map[string][]byte{"Content": b} }
		_ = json.NewEncoder(out).Encode(map[string]any{"ServerCA": content([]byte("x")), "EncryptionConfig": content(files.keyFile()), "EncryptionHash": content([]byte(files.stage))})
	case "GET /v1-rke2/encrypt/status":
		var names []string
		for _, name := range s.disk.keys {
			if !s.bareNames {
				name = map[string]string{aescbc: "AES-CBC ", secretbox: "XSalsa20-POLY1305 "}[s.disk.providers[0]] + name
			}
			names = append(names, name)
		}
		_ = json.NewEncoder(out).Encode(map[string]any{"activekey": names[0], "inactivekeys": names[1:]})
	case "PUT /v1-rke2/encrypt/config":
		status, err = http.StatusBadRequest, s.changeKeys(body.Stage)
	case "PUT /v1-rke2/token":
		err = s.setToken(body.NewToken)
	default:
		status, err = http.StatusNotFound, errors.New("not found")
	}
	if req.Method == http.MethodPut && s.write("answer", func() {}) != nil {
		panic(http.ErrAbortHandler)
	}
	if err != nil {
		http.Error(out, "error ID 00042 "+hidden+password+body.NewToken, status)
	}
}

func (s *rke2Server) gate(stages ...string) error {
	nodes := &corev1.NodeList{}
	if err := s.w.workload.List(s.w.t.Context(), nodes); err != nil {
		return err
	}
	own := s.w.shown(s.name)
	for _, n := range nodes.Items {
		if other, ok := n.Annotations[supervisor.KeysAnnotation]; ok && other != own {
			return errors.New("hash does not match")
		}
	}
	if stage, _, _ := strings.Cut(own, "-"); !slices.Contains(stages, stage) || own != s.disk.state(stage) {
		return errors.New("incorrect stage or invalid hash")
	}
	return nil
}

func (s *rke2Server) setKeys(change func(keys []string) []string) func() error {
	return func() error {
		return s.write("key file", func() { s.disk.keys, s.newerOnDisk = change(slices.Clone(s.disk.keys)), true })
	}
}

func (s *rke2Server) show(stage string) func() error {
	return func() error {
		return s.write("Node "+stage, func() {
			s.w.show(s.name, s.disk.state(stage))
			if stage != "reencrypt_active" {
				s.disk.stage = s.disk.state(stage)
			}
		})
	}
}

func (s *rke2Server) changeKeys(stage string) error {
	add := s.setKeys(func(keys []string) []string { s.w.added++; return append(keys, fmt.Sprint("key-", s.w.added)) })
	rotate := s.setKeys(func(keys []string) []string { return slices.Concat(keys[len(keys)-1:], keys[:len(keys)-1]) })
	gate := func(stages ...string) func() error { return func() error { return s.gate(stages...) } }
	if stage != "rotate_keys" && s.disk.providers[0] == secretbox {
		return errors.New("use rotate-keys")
	}
	switch stage {
	case "prepare":
		return inOrder(gate("start", "reencrypt_finished"), add, s.show(stage), s.save)
	case "rotate":
		return inOrder(gate("prepare"), rotate, s.show(stage), s.save)
	case "reencrypt_active":
		return inOrder(gate("rotate"), s.show(stage), s.beginPass)
	case "rotate_keys":
		if err := inOrder(gate("start", "reencrypt_finished"), s.show("reencrypt_active"), add, rotate, s.beginPass); err != nil || s.w.faults["answer"] > 0 {
			return err
		}
		return s.endPass()
	}
	return errors.New("unknown stage")
}

func (s *rke2Server) beginPass() error {
	for _, other := range s.w.servers {
		if other.pass != nil {
			s.w.t.Error("two passes run at once")
		}
	}
	s.pass = func() error {
		// Some Secrets are written before any failure.
		s.w.inUse[s.disk.keys[0]] = true
		if s.write("Secret", func() { s.w.inUse = map[string]bool{s.disk.keys[0]: true} }) != nil {
			return errors.Join(errors.New("failed to update secret"), s.w.workload.Create(s.w.t.Context(), &corev1.Event{
				ObjectMeta: metav1.ObjectMeta{Namespace: "default", GenerateName: s.name + "."}, Reason: "SecretsUpdateError",
				InvolvedObject: corev1.ObjectReference{Kind: "Node", Name: s.name}, Message: "failed to update secret: " + s.w.secretError,
			}))
		}
		return inOrder(s.setKeys(func(keys []string) []string { return keys[:len(keys)-1] }), s.show("reencrypt_finished"), s.save)
	}
	return nil
}

func (s *rke2Server) endPass() error {
	pass := s.pass
	s.pass = nil
	if pass == nil {
		return nil
	}
	return pass()
}

func (s *rke2Server) save() error {
	if _, ok := s.w.datastore[s.token]; !ok || len(s.w.datastore) != 1 {
		return errors.New("different token, or multiple bootstrap keys")
	}
	return s.write("save", func() { s.w.datastore[s.token], s.newerOnDisk = s.disk, false })
}

func (s *rke2Server) setToken(token string) error {
	previous := s.disk.password
	if err := s.write("passwd", func() { s.disk.password = token }); err != nil {
		return err
	}
	if files, ok := s.w.datastore[previous]; ok && previous != token {
		if _, exists := s.w.datastore[token]; !exists {
			if err := s.write("create", func() { s.w.datastore[token] = files }); err != nil {
				return err
			}
		}
		_ = s.write("delete", func() { delete(s.w.datastore, previous) }) // only a warning
	}
	s.token = token
	return s.save()
}

// restartWithoutKeyFiles is a restart after a user has removed the key file and its stage.
func (s *rke2Server) restartWithoutKeyFiles() {
	s.newerOnDisk, s.down = false, false
	s.restart()
}

// restart takes the files of the datastore. RKE2 does not start with a newer file.
func (s *rke2Server) restart() {
	s.pass = nil
	if s.newerOnDisk {
		s.down = true
		return
	}
	s.disk = s.w.stored()
	s.accepts, s.token = s.disk.password, s.disk.password
	s.w.show(s.name, s.disk.stage)
}

func (w *callWorld) stored() sharedFiles {
	w.t.Helper()
	if len(w.datastore) != 1 {
		w.t.Fatalf("the datastore has %d entries", len(w.datastore))
	}
	return slices.Collect(maps.Values(w.datastore))[0]
}

func (w *callWorld) node(name string) *corev1.Node {
	n := &corev1.Node{}
	if err := w.workload.Get(w.t.Context(), client.ObjectKey{Name: name}, n); err != nil {
		w.t.Error(err)
	}
	return n
}

func (w *callWorld) shown(node string) string {
	return w.node(node).Annotations[supervisor.KeysAnnotation]
}

func (w *callWorld) show(node, state string) {
	n := w.node(node)
	metav1.SetMetaDataAnnotation(&n.ObjectMeta, supervisor.KeysAnnotation, state)
	if err := w.workload.Update(w.t.Context(), n); err != nil {
		w.t.Error(err)
	}
}
