package buckettest

import (
	"crypto/md5"
	"encoding/base64"
	"encoding/xml"
	"io"
	"net/http"
	"strconv"
	"time"
)

// upload is a multipart upload that is not complete.
type upload struct {
	metadata http.Header
	parts    map[string][]byte
}

// receive returns the body of a request, or refuses the request. Unlike S3, the service
// requires the checksum.
func (s *Service) receive(w http.ResponseWriter, r *http.Request) ([]byte, bool) {
	content, err := io.ReadAll(r.Body)
	if s.damaging > 0 && len(content) > 0 {
		s.damaging--
		content[0] ^= 1
	}
	if sum := md5.Sum(content); err != nil || r.Header.Get("Content-Md5") != base64.StdEncoding.EncodeToString(sum[:]) {
		w.WriteHeader(http.StatusBadRequest)
		respond(w, "Error", struct{ Code, Message string }{"BadDigest", "Content-MD5 is missing or differs"})
		return nil, false
	}
	return content, true
}

func (s *Service) multipart(w http.ResponseWriter, r *http.Request, key string) {
	query := r.URL.Query()
	id := query.Get("uploadId")
	switch u := s.uploads[id]; {
	case query.Has("uploads"):
		s.started++
		id = strconv.Itoa(s.started)
		s.uploads[id] = &upload{metadata: r.Header, parts: map[string][]byte{}}
		respond(w, "InitiateMultipartUploadResult", struct {
			ID string `xml:"UploadId"`
		}{id})
	case u == nil:
		w.WriteHeader(http.StatusNotFound)
	case r.Method == http.MethodPut:
		if content, ok := s.receive(w, r); ok {
			u.parts[query.Get("partNumber")] = content
		}
	case r.Method == http.MethodDelete:
		delete(s.uploads, id)
		w.WriteHeader(http.StatusNoContent)
	default:
		object := stored{metadata: u.metadata, modified: time.Now()}
		for i := range len(u.parts) {
			object.content = append(object.content, u.parts[strconv.Itoa(i+1)]...)
		}
		s.objects[key] = object
		delete(s.uploads, id)
		respond(w, "CompleteMultipartUploadResult", struct{ Bucket, Key string }{"snapshots", key})
	}
}

func respond(w io.Writer, name string, value any) {
	_ = xml.NewEncoder(w).EncodeElement(value, xml.StartElement{Name: xml.Name{Local: name}})
}
