# shellcheck shell=sh disable=SC2034 # The other parts use the variables.
# The first part of task.sh, which the unit drover-task.service runs. Data are files in the folder of the script.
set -eu
export LC_ALL=C PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root
umask 077
cd -P "${0%/*}"
work=$PWD dir=${PWD%/*}
service=$(cat service) data=$(cat data-dir) node=$(cat node) from=$(cat from) to=$(cat to)
unit=rke2-$service.service config=/etc/rancher/rke2/config.yaml artifacts=/opt/rke2-artifacts
step='run the task' problem='' passive=''

# fail MESSAGE: ends Prepare, or a Switch that has changed nothing.
fail() {
    problem=$1
    exit 1
}

# try WHAT COMMAND...: fails with the last line of the command's output.
try() {
    step=$1
    shift
    output=$("$@" 2>&1) || fail "failed to $step: $(printf '%s\n' "${output:-the command has failed or timed out}" | tail -n 1 | redact)"
}

# redact: copies lines of other programs without secrets and times.
redact() {
    set --
    for known in token files/*/content "$config" "$config".d/* /etc/rancher/rke2/registries.yaml "$data"/server/*token; do
        [ ! -f "$known" ] || set -- "$@" "$known"
    done
    awk -f redact.awk secrets "$@"
}

# uptime_now: sets now to the seconds since the boot. The time of day may jump.
uptime_now() {
    IFS=. read -r now _ </proc/uptime
}

# free_space FOLDER: prints MiB.
free_space() { df -Pk "$1" | awk 'NR == 2 { print int($4 / 1024) }'; }

# need_space FOLDER MIB
need_space() { [ "$(free_space "$1")" -ge "$2" ] || fail "The disk of $1 has less than $2 MiB of free space."; }

# release_of PROGRAM
release_of() {
    timeout 60 "$1" --version 2>/dev/null | sed -n 's/^rke2 version \([^ ]*\).*/\1/p'
}

# locate: finds the program that the service runs, its prefix and its release.
locate() {
    started=$(systemctl cat "$unit" 2>/dev/null | grep '^[[:space:]]*ExecStart[[:space:]]*=' | tail -n 1 |
        tr -s " \t\"'=" '\n' | sed -n 's|^[-@:+!]*\(/.*/rke2\)$|\1|p' | head -n 1)
    for program in "$started" /usr/local/bin/rke2 /opt/rke2/bin/rke2 /usr/bin/rke2 ''; do
        [ ! -f "$program" ] || break
    done
    [ -n "$program" ] || fail "failed to find the binary of $unit."
    prefix=${program%/*/rke2} installed=$(release_of "$program")
    # A rotation alone installs nothing, and the version of a Node may lack the right number of RKE2's release.
    if [ -e alone ] && [ "${installed%%+*}" = "${to%%+*}" ]; then from=$installed to=$installed; fi
    [ "$installed" = "$from" ] || [ "$installed" = "$to" ] ||
        fail "The host has RKE2 ${installed:-of an unknown release}, but the Machine has $from. Set the version to the release of the host first."
}
