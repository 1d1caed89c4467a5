#!/bin/sh
# Boots a host. Usage: boot.sh IMAGE FOLDER CGROUP...
# The script is process 1 of new PID, mount and network namespaces: all mounts and processes end with the script.
set -eu
image=$1 dir=$2
shift 2

mount --make-rprivate /
mount -t proc proc /proc
for cgroup; do
	mkdir "$cgroup"
	echo 0 >"$cgroup/cgroup.procs"
done

set --
for disk in "$dir"/disks/*; do
	name=${disk##*/}
	mkdir -p "$dir/mounts/$name"
	# A copy of a disk has the UUID of the original.
	options=loop
	[ "$(head -c 4 "$disk")" != XFSB ] || options=loop,nouuid
	mount -o "$options" "$disk" "$dir/mounts/$name"
	[ "$name" = root ] || set -- "$@" "--bind=$dir/mounts/$name:/mnt/$name"
done
disk=$dir/mounts/root
mkdir -p "$disk/files" "$disk/work" "$dir/root"
if [ -d "$dir/written" ]; then
	cp -a "$dir/written/." "$disk/files"
	sync -f "$disk"
	rm -r "$dir/written"
fi
mount -t overlay -o "index=off,lowerdir=$image,upperdir=$disk/files,workdir=$disk/work" overlay "$dir/root"
# systemd-nspawn keeps its state in /run.
mount -t tmpfs tmpfs /run

# The default capabilities allow no change of the clock or of kernel modules. /sys and /proc/sys are read-only.
exec systemd-nspawn --directory="$dir/root" --boot --private-network --register=no --keep-unit --settings=no \
	--link-journal=no --resolv-conf=off --timezone=off --console=pipe --bind="$dir/instants:/run/instants" "$@"
