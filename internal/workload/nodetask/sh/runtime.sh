# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# The runtime image has containerd and the kubelet. RKE2 reads the image from an archive in agent/images or from the
# registry, and never from containerd (pkg/bootstrap). Without an archive, RKE2 downloads the image while the node is down.

# runtime_of RELEASE OVERRIDE REPOSITORY
runtime_of() { full_name "${2:-$3/rke2-runtime:$(tag_of "$1")}"; }

# default_name IMAGE: in an archive, RKE2 also accepts the same path in its default registry.
default_name() (
    registry=$(built_in "$program" Registry | head -n 1)
    full_name "${registry:-docker.io}/${1#*/}"
)

# archive_has FILE IMAGE...: fails also if the host lacks the program for the compression.
archive_has() (
    file=$1
    shift
    names=$(timeout 300 tar -xOf "$file" --occurrence manifest.json 2>/dev/null || timeout 300 tar -xOf "$file" --occurrence ./manifest.json 2>/dev/null) || return
    for name in $(printf '%s\n' "$names" | grep -oE '"[-./_0-9A-Za-z:]+:[-._0-9A-Za-z]+"' | tr -d '"'); do
        case " $* " in *" $(full_name "$name") "*) return 0 ;; esac
    done
    return 1
)

is_archived() {
    other_name=$(default_name "$1")
    find "$images/" ! -type d ! -name '.*' 2>/dev/null | grep -iE '\.(tar|tar\.(zst|gz|lz4|bz2)|tzst|tgz|tbz)$' | sort >downloads/archives
    while IFS= read -r file; do
        ! archive_has "$file" "$1" "$other_name" || return 0
    done <downloads/archives
    return 1
}

# archive_image IMAGE NAME [IMAGE...]: exports the image. The further images are the same image in other registries.
archive_image() (
    image=$1 name=$2
    shift 2
    for found in "$image" "$(default_name "$image")" "$@" ''; do
        [ -z "$found" ] || ! has_image "$found" || break
    done
    if [ -z "$found" ]; then
        for found in "$image" "$@" ''; do
            [ -z "$found" ] || ! pull_image "$found" || break
        done
    fi
    [ -n "$found" ] || return
    [ "$found" = "$image" ] || ctr images tag --force "$found" "$image" || return
    ctr images export --platform "linux/$arch" "downloads/$name" "$image" || return
    archive_has "downloads/$name" "$image" || { echo 'the export lacks the image' && return 1; }
)

# has_core IMAGE: the published archive has the image, also if this host can't look into the archive before RKE2 starts.
has_core() {
    [ "$(default_name "$1")" = "$(default_name "docker.io/rancher/rke2-runtime:$(tag_of "$to")")" ] && [ -n "$source" ] || return
    core=$(grep -E '^rke2-images(-core)?\.' downloads/plan | head -n 1)
    [ -n "$core" ] && [ -n "$(listed_sum "${core% *}")" ] &&
        case ${core% *} in *.zst) ! command -v zstd >/dev/null ;; *) false ;; esac
}

# secure_new IMAGE: only RKE2 and the kubelet can use some credentials. The published archive then replaces the pull.
secure_new() {
    ! is_archived "$1" || return 0
    need_room 512
    exported=drover-$to-rke2-runtime.tar
    [ "$installed" != "$to" ] || exported=drover-$to-new-rke2-runtime.tar
    if error=$(archive_image "$1" "$exported" "$(runtime_of "$to" "$override" "$(current_repository)")" 2>&1); then
        add_archive "downloads/$exported" "$exported"
        return
    fi
    if [ "$source" = network ] && [ -z "$override" ] && pulls_differ && plan rke2-images-core; then
        add_archives
        ! is_archived "$1" || return 0
    fi
    has_core "$1" || fail "failed to pull the image $1, and no archive in $images has the image: $(printf '%s\n' "$error" | tail -n 1 | redact)"
}

# secure_runtime: also keeps the current image for a revert, because RKE2 removes its unpacked files at the first start
# with another image. Without that archive a revert needs the registry, as the first start did.
secure_runtime() {
    has_tools || return 0
    override=$(desired_value runtime-image)
    runtime=$(runtime_of "$to" "$override" "$(desired_repository)")
    running=$(runtime_of "$installed" "$(current_value runtime-image)" "$(current_repository)")
    [ "$runtime" != "$running" ] || return 0
    # RKE2 looks for no digest in an archive, and another container runtime has no export.
    if [ "${runtime#*@}" != "$runtime" ] || { has_other_runtime && ! ctr version >/dev/null 2>&1; }; then
        is_archived "$runtime" || has_core "$runtime" || pull "$runtime"
        return
    fi
    secure_new "$runtime"
    exported=drover-$installed-rke2-runtime.tar
    if ! is_archived "$running" && archive_image "$running" "$exported" >/dev/null 2>&1; then add_archive "downloads/$exported" "$exported"; fi
    echo "$runtime" >"$dir/runtime-name"
    sync "$dir/runtime-name"
}
