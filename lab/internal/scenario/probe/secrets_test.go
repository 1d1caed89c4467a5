package probe

import (
	"errors"
	"syscall"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

func TestAMissingKeyIsNoSilentServer(t *testing.T) {
	internal := func(text string) error { return apierrors.NewInternalError(errors.New(text)) }
	for err, want := range map[error]bool{
		internal("no matching key was found for the provided AES transformer"): true,
		internal("no matching prefix found"):                                   true,
		internal("etcdserver: leader changed"):                                 false,
		apierrors.NewServiceUnavailable("starting"):                            false,
		syscall.ECONNREFUSED:                                                   false,
	} {
		if got := unreadable(err); got != want {
			t.Errorf("%v: got %t, want %t", err, got, want)
		}
	}
}
