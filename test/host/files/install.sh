#!/bin/sh
# Stand-in for the install script of RKE2: the method "tar", with the same variables and the same places.
set -eu
prefix=${INSTALL_RKE2_TAR_PREFIX:-/usr/local}
if [ -z "${INSTALL_RKE2_TAR_PREFIX-}" ] && mountpoint -q /usr/local; then
	prefix=/opt/rke2
fi
arch=$(dpkg --print-architecture)
archive=rke2.linux-$arch.tar.gz
sums=sha256sum-$arch.txt
env >/run/installer.env

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
for name in "$sums" "$archive"; do
	if [ -n "${INSTALL_RKE2_ARTIFACT_PATH-}" ]; then
		cp "$INSTALL_RKE2_ARTIFACT_PATH/$name" "$work/"
	else
		curl -fsS -o "$work/$name" "$INSTALL_RKE2_ARTIFACT_URL/$INSTALL_RKE2_VERSION/$name"
	fi
done
(cd "$work" && grep "$archive" "$sums" | sha256sum -c)

# Without the all-in-one archive, the real script copies no image archive.
if [ -f "${INSTALL_RKE2_ARTIFACT_PATH-}/rke2-images.linux-$arch.tar.zst" ]; then
	mkdir -p /var/lib/rancher/rke2/agent/images
	cp "$INSTALL_RKE2_ARTIFACT_PATH"/rke2-images*.linux-"$arch"* /var/lib/rancher/rke2/agent/images
fi

mkdir -p "$prefix"
tar -xzf "$work/$archive" -C "$prefix"
# The real script has no sync, but the kernel may write one file before the others.
/usr/bin/sync "$prefix/bin/rke2"
if [ "$prefix" != /usr/local ]; then
	for role in server agent; do
		unit=$prefix/lib/systemd/system/rke2-$role.service
		sed -i "s,/usr/local,$prefix," "$unit"
		mv "$unit" /etc/systemd/system/
	done
fi

# A test stops the installation here.
while [ -e /hold-install ]; do
	: >/run/held
	sleep 0.2
done
systemctl daemon-reload
