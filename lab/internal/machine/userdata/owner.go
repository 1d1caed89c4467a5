package userdata

import (
	"errors"
	"fmt"
	"math"
	"os"
	"os/user"
	"strconv"
	"strings"
	"syscall"
)

// SetOwner changes the owner of a file or directory. name is the path inside the machine. The result is a note if the
// machine's user namespace has no such ID.
func SetOwner(path, name, owner string) (note string, err error) {
	uid, gid, err := lookUpOwner(owner)
	if err != nil {
		return "", fmt.Errorf("owner %q: %w", owner, err)
	}
	err = os.Chown(path, uid, gid)
	if errors.Is(err, syscall.EINVAL) {
		return fmt.Sprintf("%s stays with root: without root rights a lab machine has no user %s", name, owner), nil
	}
	return "", err
}

// lookUpOwner resolves USER[:GROUP]. A missing part is -1, which means no change.
func lookUpOwner(owner string) (uid, gid int, err error) {
	name, group, _ := strings.Cut(owner, ":")
	uid, err = lookUp(name, func() (string, error) {
		u, err := user.Lookup(name)
		if err != nil {
			return "", err
		}
		return u.Uid, nil
	})
	if err != nil {
		return 0, 0, err
	}
	gid, err = lookUp(group, func() (string, error) {
		g, err := user.LookupGroup(group)
		if err != nil {
			return "", err
		}
		return g.Gid, nil
	})
	return uid, gid, err
}

func lookUp(name string, find func() (string, error)) (int, error) {
	if name == "" {
		return -1, nil
	}
	if id, err := strconv.ParseUint(name, 10, 32); err == nil && id < math.MaxUint32 {
		return int(id), nil
	}
	id, err := find()
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(id)
}
