package bootstrapdata

import (
	"context"
	"fmt"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/render"
)

// everySecret has a Secret of a size for each name, and counts the requests.
type everySecret struct {
	client.Reader
	size, reads int
}

func (r *everySecret) Get(_ context.Context, _ client.ObjectKey, obj client.Object, _ ...client.GetOption) error {
	r.reads++
	obj.(*corev1.Secret).Data = map[string][]byte{"k": make([]byte, r.size)}
	return nil
}

func TestReferencesHaveLimits(t *testing.T) {
	for name, c := range map[string]struct {
		files, secrets, size, reads int
		refused                     bool
	}{
		"one small Secret, often": {files: 2000, secrets: 1, size: 10, reads: 1},
		"one large Secret, often": {files: 2000, secrets: 1, size: 1 << 20, reads: 1, refused: true},
		"many small Secrets":      {files: 2000, secrets: 2000, size: 10, reads: 256, refused: true},
		"many large Secrets":      {files: 200, secrets: 200, size: 1 << 20, reads: 17, refused: true},
	} {
		t.Run(name, func(t *testing.T) {
			g, reader := NewWithT(t), &everySecret{size: c.size}
			in := render.Input{Role: render.Worker}
			for i := range c.files {
				from := &bootstrapv1.FileSource{Secret: &bootstrapv1.FileSourceRef{Name: fmt.Sprint("s", i%c.secrets), Key: "k"}}
				in.Config.Files = append(in.Config.Files, bootstrapv1.File{Path: fmt.Sprint("/f", i), ContentFrom: from})
			}
			_, err := (&resolver{reader: reader, namespace: "own"}).contents(t.Context(), &in, nil)
			g.Expect(reader.reads).To(Equal(c.reads))
			if c.refused {
				g.Expect(err).To(And(BeAssignableToTypeOf(&Wait{}), MatchError(ContainSubstring("more than 256 Secrets and ConfigMaps, or more than 16 MiB"))))
			} else {
				g.Expect(err).NotTo(HaveOccurred())
			}
		})
	}
}
