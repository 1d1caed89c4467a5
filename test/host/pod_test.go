//go:build host

package host

import (
	"testing"

	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

// splitHost creates the files of a host like SLES 15: /usr is not merged, both halves have libraries, and sh is bash.
const splitHost = `mkdir /split; cd /split; mkdir -p bin lib lib64 usr/bin usr/lib usr/lib64
	cp /usr/bin/bash /usr/bin/nsenter usr/bin; ln -s ../usr/bin/bash bin/sh; ln -s bash usr/bin/sh
	cp -L $(ldd usr/bin/bash usr/bin/nsenter | grep -o '/lib[^ ]*' | sort -u) lib64
	mv lib64/libpcre* lib64/libtinfo* usr/lib64; cp lib64/ld-* lib`

func TestPodStartsWithEachLayoutOfImageAndHost(t *testing.T) {
	n := newNode(t, render.FirstServer, "/usr/local", nil)
	n.Run(splitHost)
	inline := n.change(release)
	inline.Settings, inline.Files, inline.Source, inline.Rotation.Keys = nil, nil, hostchange.Source{}, hostchange.KeysReload
	withToken := inline
	withToken.Rotation = hostchange.Rotation{Token: secret + "-new"}
	for host, root := range map[string]string{"debian": "", "sles": "/split"} {
		for name, image := range map[string]string{"empty": emptyImage, "split": splitImage, "merged": mergedImage, "busybox": busyboxImage} {
			n.podHost, n.podImage = root, image
			n.prepare(host+"-"+name, n.change(release), nodetask.Succeeded)
			n.do(nodetask.Read, host+"-"+name, nodetask.Canceled)
		}
		n.prepare(host+"-token", withToken, nodetask.Succeeded)
		n.prepare(host+"-inline", inline, nodetask.Blocked, "encryption-config.json is missing")
	}
}
