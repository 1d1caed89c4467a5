package bucket

import "testing"

// The test asks for no keys: the request would go to the metadata service of the host.
func TestTheCloudRoleHasItsOwnClient(t *testing.T) {
	if c := cloudRole().Client; c == nil || c.Transport != nil || c.Timeout != callTimeout {
		t.Errorf("%+v", c)
	}
}
