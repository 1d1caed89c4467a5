# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# The archives in agent/images. RKE2 imports a new archive at once, and all archives at each start, before the kubelet.
# The file added-archives names what this task has added, and previous-archives what a success makes needless.
# The files that retire_images reads are in the directory of the task, which stays after the result Failed.
images=$data/agent/images

# family_of FILE: prints the name of an archive without release, platform and format, as in rke2-images-cilium.
family_of() {
    printf '%s\n' "${1##*/}" |
        sed -nE "s/^(drover-v.*-)?(rke2-images[-_A-Za-z0-9]*)(\.linux-$arch)?\.(tar|tar\.(zst|gz|lz4|bz2)|tzst|tgz|tbz)\$/\2/p"
}

# is_published FAMILY: users give their own archives such names too, because the install script copies all of them.
is_published() {
    case ${1#rke2-images} in
    '' | -core | -canal | -calico | -cilium | -flannel | -multus | -vsphere | -harvester | -ovirt | -traefik | -ingress-nginx) ;;
    *) is_listed "$1" ;;
    esac
}

is_listed() { [ -n "$(listed_sum "$1.linux-$arch.tar.zst")$(listed_sum "$1.linux-$arch.tar.gz")" ]; }

# host_archives: prints the names of the archives that have a family and are not from the new release.
host_archives() {
    for file in "$images"/*; do
        case ${file##*/} in "drover-$to-"*) continue ;; esac
        [ ! -f "$file" ] || [ -z "$(family_of "$file")" ] || echo "${file##*/}"
    done
}

is_planned() { grep -q "^$1\." downloads/plan; }

# plan FAMILY: adds the archive to the plan, if the source has the archive in any format.
plan() {
    ! is_planned "$1" || return 0
    for ending in tar.zst tar.gz tar tar.lz4 tar.bz2; do
        for offer in "$1.linux-$arch.$ending" "$1.$ending"; do
            offers "$offer" || continue
            [ ! -s checksum ] || [ -n "$(listed_sum "$offer")" ] || ! is_published "$1" ||
                fail "$sums does not list $origin/$offer, so airGappedChecksum does not cover the archive."
            echo "$offer $bytes" >>downloads/plan
            return 0
        done
    done
    return 1
}

# plan_successor FAMILY: rke2-images is core and canal together. An ingress controller without an archive is in core.
plan_successor() {
    case ${1#rke2-images} in
    '') plan rke2-images || { plan rke2-images-core && plan rke2-images-canal; } ;;
    -core | -canal) is_planned rke2-images || plan "$1" || plan rke2-images ;;
    -traefik | -ingress-nginx) plan "$1" || { ! is_listed "$1" && is_listed rke2-images-core && plan_successor rke2-images-core; } ;;
    *) plan "$1" ;;
    esac
}

# plan_archives: writes the archives to add into downloads/plan. A registry replaces all of RKE2's archives.
plan_archives() {
    : >downloads/plan
    : >"$dir/previous-archives"
    if [ "$source" = directory ]; then
        for file in "$origin"/rke2-images*; do
            family=$(family_of "$file")
            [ -z "$family" ] || plan "$family" || true
        done
    fi
    lacks=''
    for previous in $(host_archives); do
        family=$(family_of "$previous")
        if is_published "$family"; then
            [ "$source" = registry ] || plan_successor "$family" || lacks="$lacks $family.linux-$arch.tar.zst"
        else
            case $previous in drover-*) is_planned "$family" || continue ;; *) continue ;; esac
        fi
        echo "$previous" >>"$dir/previous-archives"
    done
    # Newer releases have moved ingress-nginx out of core.
    if grep -qE 'rke2-images(-core)?\.' "$dir/previous-archives" && is_listed rke2-images-ingress-nginx && has_tools &&
        ctr images list --quiet | grep -q /rancher/nginx-ingress-controller:; then
        plan rke2-images-ingress-nginx || lacks="$lacks rke2-images-ingress-nginx.linux-$arch.tar.zst"
    fi
    sync "$dir/previous-archives"
    [ -z "$lacks" ] || fail "RKE2 $to needs a successor of each image archive in $images, but $origin lacks, or $sums does not list:$lacks."
    # The archive, and the layers in containerd, packed and unpacked.
    need_room "$(awk '{ bytes += $2 } END { printf "%.0f", bytes * 5 / 1048576 + 1024 }' downloads/plan)"
}

# add_archive FILE NAME: RKE2 must never see a part of an archive, and ignores a file without the ending of one.
add_archive() {
    mkdir -p "$images"
    rm -f "$images/.drover-archive"
    ln "$1" "$images/.drover-archive" 2>/dev/null || try "copy $2 to $images" cp "$1" "$images/.drover-archive"
    echo "$2" >>added-archives
    sync "$images/.drover-archive" added-archives .
    mv "$images/.drover-archive" "$images/$2"
    sync "$images"
}

# add_archives: adds nothing until all archives are there.
add_archives() {
    planned=$(cut -d ' ' -f 1 downloads/plan)
    for archive in $planned; do obtain "$archive"; done
    for archive in $planned; do
        ! cmp -s "$cache/$archive" "$images/drover-$to-$archive" || continue
        need_room $(($(stat -c %s "$cache/$archive") * 4 / 1048576 + 256))
        import_archive "$cache/$archive" "drover-$to-$archive"
    done
    # A power loss may have interrupted an import.
    remove_import_record
}

# import_archive FILE NAME: RKE2 records each finished import in .cache.json, if that file exists (pkg/agent/containerd
# of k3s). The file must not stay, because a start would then skip the archives and leave their images unpinned.
# A binary that does not know the file gives no sign of an import, and RKE2 imports nothing into another container runtime.
import_archive() {
    if ! has_tools || has_other_runtime || ! systemctl is-active --quiet "$unit" || ! grep -qF .cache.json "$program"; then
        add_archive "$1" "$2"
        return
    fi
    mkdir -p "$images"
    [ -e "$images/.cache.json" ] || { : >own-import-record && sync . && : >"$images/.cache.json"; }
    add_archive "$1" "$2"
    uptime_now
    deadline=$((now + $(cat health-timeout)))
    until grep -qF "/$2\"" "$images/.cache.json"; do
        [ "$now" -lt "$deadline" ] ||
            fail "RKE2 has not imported $images/$2 within $(cat health-timeout) seconds. See journalctl --unit $unit on the host. On a slow host, raise healthTimeoutSeconds."
        sleep 1
        uptime_now
    done
    remove_import_record
}

remove_import_record() { [ ! -e own-import-record ] || rm -f "$images/.cache.json" own-import-record; }

# remove_archives LIST
remove_archives() {
    [ -f "$1" ] || return 0
    while IFS= read -r archive; do rm -f "$images/$archive" || true; done <"$1"
}

# retire_images: runs when RKE2 is healthy with the change. RKE2 has unpacked its runtime image by then. An export must
# go too, because RKE2 keeps its lists of images to pull up-to-date only while the directory has no archive.
retire_images() {
    remove_archives "$dir/previous-archives"
    if [ -f "$dir/runtime-name" ]; then
        rm -f "$images"/drover-*-rke2-runtime.tar || true
        [ ! -f "$images/runtime-image.txt" ] || cat "$dir/runtime-name" >"$images/runtime-image.txt" || true
    fi
    rm -f "$dir/previous-archives" "$dir/runtime-name" || true
}

# drop_images: runs when a task ends, with any result or without one. After Failed, the host needs both releases.
# Another attempt follows Blocked and Canceled, and uses the cache.
drop_images() {
    remove_import_record || true
    rm -f "$images/.drover-archive" || true
    ended=$(head -n 1 "$dir/switch.result" 2>/dev/null || head -n 1 "$dir/prepare.result" 2>/dev/null || echo Blocked)
    if [ ! -e "$dir/switch.result" ] || [ "$ended" = Canceled ] || [ "$ended" = Reverted ]; then remove_archives added-archives; fi
    case $ended in Blocked | Canceled) rmdir "$caches"/* "$caches" 2>/dev/null || true ;; *) rm -rf "$caches" || true ;; esac
}
