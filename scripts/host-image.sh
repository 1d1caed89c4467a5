#!/usr/bin/env bash
# Builds the Debian image that test/host boots. Usage: host-image.sh DIRECTORY
# An image that this version of the script has built is kept. A second run waits for the first.
set -euo pipefail

image=$(realpath -m "${1:?usage: host-image.sh DIRECTORY}")
suite=bookworm
# debootstrap does not find python3-cffi-backend, which cloud-init needs, by itself.
packages=systemd,systemd-sysv,dbus,cloud-init,python3-cffi-backend,containerd,runc,curl,ca-certificates,procps,openssh-server,sudo

mkdir -p "$(dirname "$image")"
exec 9>"$image.lock"
flock 9
recipe=$(sha256sum <"$0")
if [ -d "$image" ] && [ "$(cat "$image.recipe" 2>/dev/null)" = "$recipe" ]; then
	exit 0
fi

if [ "$(id -u)" != 0 ] || ! command -v debootstrap >/dev/null; then
	echo "The image of the host needs root and debootstrap. See docs/host-test.md." >&2
	exit 1
fi

# The mirror and the proxy that apt uses on this computer.
mirror='' proxy=''
if command -v apt-get >/dev/null; then
	# shellcheck disable=SC2016 # apt expands the name
	mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | awk '/^https?:/ && !n++')
	eval "$(apt-config shell proxy Acquire::http::Proxy)"
fi
case $proxy in http*) export http_proxy=$proxy ;; esac

rm -rf --one-file-system "$image" "$image.recipe"
# In namespaces of its own, no mount and no process of debootstrap outlives an interrupt.
setpriv --pdeathsig KILL unshare --mount --pid --fork --kill-child --mount-proc \
	debootstrap --force-check-gpg --variant=minbase --include="$packages" "$suite" "$image" "${mirror:-http://deb.debian.org/debian}"

rm -rf "$image"/var/cache/apt/archives/*.deb "$image"/var/lib/apt/lists/*
echo "$recipe" >"$image.recipe"
