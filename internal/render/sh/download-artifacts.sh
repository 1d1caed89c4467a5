# shellcheck shell=sh disable=SC2154,SC2034 # Other parts and the renderer set and read the variables.
# Downloads the release from the mirror, with a successor of each of RKE2's image archives on the machine image.
bootstrap_get() {
    curl -gsSfL --retry 5 --retry-delay 5 --connect-timeout 20 --speed-limit 1024 --speed-time 60 -o "$bootstrap_from/.part" "$bootstrap_url/$1" &&
        mv "$bootstrap_from/.part" "$bootstrap_from/$1"
}

# bootstrap_try NAME: a file that the mirror lacks needs no further attempt. 22 is curl's code for an HTTP error.
bootstrap_try() { bootstrap_get "$1" || [ $? = 22 ]; }

bootstrap_has() { ls "$bootstrap_from/$1.linux-$bootstrap_arch".tar* >/dev/null 2>&1; }

# bootstrap_archive FAMILY: takes the first format that the mirror has.
bootstrap_archive() {
    for bootstrap_ending in tar.zst tar.gz tar; do
        bootstrap_offer=$1.linux-$bootstrap_arch.$bootstrap_ending
        if ! bootstrap_has "$1" && grep -q "[ *]$bootstrap_offer\$" "$bootstrap_from/$bootstrap_sums"; then
            bootstrap_retry 3 10 bootstrap_try "$bootstrap_offer" || exit
        fi
    done
    bootstrap_has "$1"
}

# bootstrap_successor FAMILY: accepts the same mirrors as a change in place does (plan_successor).
bootstrap_successor() {
    case ${1#rke2-images} in
    '') bootstrap_archive rke2-images || { bootstrap_archive rke2-images-core && bootstrap_archive rke2-images-canal; } ;;
    -core | -canal) bootstrap_archive "$1" || bootstrap_archive rke2-images ;;
    *) bootstrap_archive "$1" ;;
    esac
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
        [ -f "$bootstrap_file" ] || continue
        bootstrap_name=${bootstrap_file##*/}
        bootstrap_name=${bootstrap_name%%.*}
        ! bootstrap_is_own "$bootstrap_name" || continue
        bootstrap_step "download a successor of ${bootstrap_file##*/} from install.artifactURL"
        bootstrap_successor "$bootstrap_name" || exit
        rm -f "$bootstrap_images/$bootstrap_name".*tar*
    done
    # Newer releases have moved ingress-nginx out of core. A site that needs the archive has it on the mirror.
    if bootstrap_has rke2-images || bootstrap_has rke2-images-core; then bootstrap_archive rke2-images-ingress-nginx || true; fi
fi
