# shellcheck shell=sh disable=SC2154,SC2034 # Other parts and the renderer set and read the variables.
# Sets bootstrap_from to the directory with the artifacts of the release, empty for none. Artifacts of another release
# are never installed: with Ignition the script may run again on a machine that has the right release by then.
bootstrap_flat=/opt/rke2-artifacts
bootstrap_from=$bootstrap_flat/$bootstrap_wanted
bootstrap_images=$bootstrap_data/agent/images
bootstrap_temp=$bootstrap_data/drover-artifacts
bootstrap_arch=$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')
bootstrap_tar=rke2.linux-$bootstrap_arch.tar.gz
bootstrap_sums=sha256sum-$bootstrap_arch.txt
bootstrap_found=

bootstrap_check_sums() {
    [ -n "$bootstrap_sum" ] || return 0
    bootstrap_step 'check the checksum of the artifacts'
    printf '%s  %s\n' "$bootstrap_sum" "$bootstrap_from/$bootstrap_sums" | sha256sum -c -
}

# bootstrap_is_own FAMILY: users give their own archives such names too.
bootstrap_is_own() {
    case ${1#rke2-images} in '' | -core | -canal) false ;; *) ! grep -qF "$1.linux-$bootstrap_arch.tar" "$bootstrap_from/$bootstrap_sums" ;; esac
}

# bootstrap_peek: only the binary tells the release of the artifacts. /run may forbid to run a binary.
bootstrap_peek() {
    bootstrap_found=
    [ -f "$bootstrap_from/$bootstrap_tar" ] || return 0
    mkdir -p "$bootstrap_temp/peek"
    tar -xzf "$bootstrap_from/$bootstrap_tar" -C "$bootstrap_temp/peek" || true
    bootstrap_found=$("$bootstrap_temp/peek/bin/rke2" --version | sed -n 's/^rke2 version \([^ ]*\).*/\1/p')
}

if [ ! -d "$bootstrap_from" ]; then
    bootstrap_from=$bootstrap_flat
    bootstrap_peek
    if [ ! -f /opt/install.sh ] || [ ! -d "$bootstrap_flat" ] || ! bootstrap_fits "${bootstrap_found:-$bootstrap_wanted}"; then bootstrap_from=; fi
fi
