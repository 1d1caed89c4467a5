# shellcheck shell=sh disable=SC2154,SC2034 # Other parts and the renderer set and read the variables.
# Downloads the release from the mirror, with a successor of each of RKE2's image archives on the machine image.
bootstrap_get() {
    curl -gsSfL --retry 5 --retry-delay 5 --connect-timeout 20 --speed-limit 1024 --speed-time 60 -o "$bootstrap_from/$1" "$bootstrap_url/$1"
}

if [ -z "$bootstrap_present" ] && { [ -z "$bootstrap_from" ] || [ ! -f "$bootstrap_from/$bootstrap_tar" ]; }; then
    bootstrap_from=$bootstrap_temp
    mkdir -p "$bootstrap_from"
    bootstrap_step "download RKE2 $bootstrap_wanted from install.artifactURL"
    bootstrap_retry 10 10 bootstrap_get "$bootstrap_sums"
    bootstrap_check_sums
    bootstrap_step "download RKE2 $bootstrap_wanted from install.artifactURL"
    bootstrap_retry 3 10 bootstrap_get "$bootstrap_tar"
    for bootstrap_file in "$bootstrap_flat"/rke2-images*.tar* "$bootstrap_images"/rke2-images*.tar*; do
        bootstrap_name=${bootstrap_file##*/}
        bootstrap_name=${bootstrap_name%%.*}.linux-$bootstrap_arch.tar
        if ! grep -qF "$bootstrap_name." "$bootstrap_from/$bootstrap_sums"; then
            # An archive of the user, which the install script would have copied.
            case $bootstrap_file in "$bootstrap_flat/$bootstrap_name"*) ln -sf "$bootstrap_file" "$bootstrap_from" ;; esac
        elif [ ! -f "$bootstrap_from/$bootstrap_name.zst" ] && [ ! -f "$bootstrap_from/$bootstrap_name.gz" ]; then
            bootstrap_get "$bootstrap_name.zst" || { rm -f "$bootstrap_from/$bootstrap_name.zst" && bootstrap_get "$bootstrap_name.gz"; }
        fi
    done
fi
