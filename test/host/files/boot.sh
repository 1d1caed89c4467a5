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

# With "volatile", the host never waits for the disk. Such a mount needs a new work folder.
rm -rf "$dir/work"
mkdir -p "$dir/work" "$dir/root"
mount -t overlay -o "volatile,lowerdir=$image,upperdir=$dir/disk,workdir=$dir/work" overlay "$dir/root"
# systemd-nspawn keeps its state in /run.
mount -t tmpfs tmpfs /run

# The default capabilities allow no change of the clock or of kernel modules. /sys and /proc/sys are read-only.
exec systemd-nspawn --directory="$dir/root" --boot --private-network --register=no --keep-unit --settings=no \
	--link-journal=no --resolv-conf=off --timezone=off --console=pipe
