#!/bin/sh
# In place of crictl, for the containerd of the host. Each registry has the images in /srv/registry, unless /no-registry
# exists. /pulls records the attempts.
ctr() { /usr/bin/ctr --address /run/k3s/containerd/containerd.sock --namespace k8s.io "$@"; }
case $1 in
inspecti) ctr images list --quiet | grep -qxF "$2" ;;
pull)
	echo "$2" >>/pulls
	# containerd can't unpack onto an overlay.
	option=--no-unpack
	[ "$(stat -f -c %T "${CRI_CONFIG_FILE%/etc/*}/containerd")" = overlayfs ] || option=--snapshotter=overlayfs
	[ ! -e /no-registry ] && ctr images import "$option" --base-name "${2%:*}" "/srv/registry/${2##*/}" || exit
	/usr/local/sbin/instant 'containerd has pulled an image'
	;;
*) exit 2 ;;
esac
