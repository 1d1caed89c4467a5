package secretwrite

import (
	"errors"
	"fmt"
	"regexp"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// The API server has no field for the author of a refusal, but puts the name before the author's own text
// (k8s.io/apiserver: pkg/util/webhook, pkg/admission/plugin). Each pattern begins at the start of the message, and takes
// only the name of an object, so no data can get through. The name is for people, and decides nothing.
const (
	objectName = `([a-z0-9][-a-z0-9.]{0,252})`
	internal   = `^(?:Internal error occurred: )?`
	forbidden  = `^secrets(?: "[^"]*")? is forbidden: `
	dryRun     = "kubectl shows the refusal with --dry-run=server"
)

// authors are the patterns, each with the advice that takes the name.
var authors = []struct {
	pattern *regexp.Regexp
	advice  string
}{
	{regexp.MustCompile(internal + `failed calling webhook "` + objectName + `"`), "the API server can't call the webhook %s: repair the webhook, or exempt the namespace"},
	{regexp.MustCompile(internal + `admission webhook "` + objectName + `"`), dryRun + " (the webhook %s refuses the write)"},
	{regexp.MustCompile(forbidden + `ValidatingAdmissionPolicy '` + objectName + `'`), dryRun + " (ValidatingAdmissionPolicy %s refuses the write)"},
	{regexp.MustCompile(forbidden + `policy ['"]` + objectName + `['"]`), dryRun + " (MutatingAdmissionPolicy %s refuses the write)"},
	{regexp.MustCompile(forbidden + `(?:exceeded|failed|status unknown for) quota: ` + objectName), dryRun + " (ResourceQuota %s refuses the write)"},
}

// refusalError is the refusal of a write, without its text.
type refusalError struct {
	status *apierrors.StatusError
	advice string
}

func (e refusalError) Error() string {
	return fmt.Sprintf("status %d; %s", e.status.ErrStatus.Code, e.advice)
}

func (e refusalError) Unwrap() error { return e.status }

func withoutQuotes(err error) error {
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok {
		return err
	}
	// A webhook chooses its status, which may be that of a conflict.
	for _, author := range authors {
		if found := author.pattern.FindStringSubmatch(status.ErrStatus.Message); found != nil {
			return refusalError{status, fmt.Sprintf(author.advice, found[1])}
		}
	}
	if apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) {
		return err
	}
	return refusalError{status, dryRun + " (check permissions, quotas and admission policies)"}
}
