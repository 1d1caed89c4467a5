# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# The source of a release. Checked files stay in the cache for the next attempt. The cache is beside RKE2's archives, so
# that a link can replace a copy.
caches=$data/drover-downloads

# choose_source: sets source. The first source that is configured counts, so a fault of that source is never hidden.
choose_source() {
    if [ -d "$artifacts/$to" ]; then
        source=directory origin=$artifacts/$to
    elif [ -s url ]; then
        source=network origin='the download address'
    elif has_tools && is_private "$(current_repository)"; then
        source=registry
        [ ! -s checksum ] || fail "A registry has no $sums to compare with airGappedChecksum. Set install.artifactURL, or remove airGappedChecksum."
    else
        fail "The host is air-gapped, and the directory $artifacts/$to is missing. Set install.artifactURL, configure a private registry, or create the directory."
    fi
}

# open_source: gets the checksums. Packages have signatures, so an RPM host needs the checksums only for image archives.
open_source() {
    cache=$caches/$to
    mkdir -p "$cache"
    find "$caches" -mindepth 1 -maxdepth 1 ! -name "$to" -exec rm -rf {} +
    use_proxy
    : >"downloads/$sums"
    if [ "$source" = directory ]; then
        [ "$method" = tar ] || [ -f "$origin/$sums" ] || return 0
        [ -f "$origin/$sums" ] || fail "The file $origin/$sums is missing."
        try "copy $origin/$sums" cp "$origin/$sums" downloads/
    elif [ "$source" = network ]; then
        [ "$method" = tar ] || [ -n "$(host_archives)" ] || return 0
        try "download $sums of RKE2 $to" download "$sums" "downloads/$sums"
    fi
    [ ! -s checksum ] || [ "$(sum_of "downloads/$sums")" = "$(cat checksum)" ] ||
        fail "The checksum of $sums of RKE2 $to is not the checksum in the spec."
}

use_proxy() {
    while IFS= read -r variable; do export "${variable?}"; done <environment
    # curl ignores HTTP_PROXY in upper case.
    export http_proxy="${HTTP_PROXY:-${http_proxy-}}" https_proxy="${HTTPS_PROXY:-${https_proxy-}}" no_proxy="${NO_PROXY:-${no_proxy-}}"
}

# download NAME FILE [OPTION...]: the address may contain a password, so the address is no argument.
download() (
    name=$1 file=$2
    shift 2
    printf '%s/%s/%s\n' "$(cat url)" "$(echo "$to" | sed 's/+/%2B/g')" "$name" | sed 's/["\\]/\\&/g; s/.*/url = "&"/' |
        curl --config - --fail --silent --show-error --location --globoff --proto =http,https --retry 2 \
            --connect-timeout 20 --speed-limit 1024 --speed-time 60 --max-time 3600 --output "$file" "$@"
)

sum_of() { sha256sum <"$1" | cut -d ' ' -f 1; }

listed_sum() { awk -v name="$1" '$2 == name || $2 == "*" name { print $1; exit }' "downloads/$sums"; }

# offers NAME: reports whether the source has a file, and sets bytes to the size, or to 0 if the size is unknown.
offers() {
    if [ "$source" = directory ]; then
        [ -f "$origin/$1" ] && bytes=$(stat -Lc %s "$origin/$1")
    elif [ -z "$(listed_sum "$1")" ]; then
        return 1
    elif [ -f "$cache/$1" ]; then
        bytes=$(stat -c %s "$cache/$1")
    else
        # Not each mirror answers HEAD. The limit ends a GET after the header. 22 is curl's code for an HTTP error.
        : >downloads/header
        download "$1" /dev/null --max-filesize 65536 --max-time 30 -D downloads/header 2>/dev/null || [ $? != 22 ] || return 1
        bytes=$(awk 'tolower($1) == "content-length:" { bytes = $2 } END { printf "%.0f", bytes }' downloads/header)
    fi
}

# is_right NAME FILE: a file without a checksum comes from the directory.
is_right() {
    [ -f "$2" ] || return
    if [ -n "$(listed_sum "$1")" ]; then [ "$(sum_of "$2")" = "$(listed_sum "$1")" ]; else cmp -s "$origin/$1" "$2"; fi
}

# resume NAME: continues an interrupted download. 33 and 36 are curl's codes for a mirror that can't do that.
resume() {
    if [ -s "$cache/$1.part" ]; then
        download "$1" "$cache/$1.part" --continue-at - && return
        case $? in 22 | 33 | 36) ;; *) return 1 ;; esac
    fi
    download "$1" "$cache/$1.part"
}

# obtain NAME: puts a checked file of the release into the cache.
obtain() {
    ! is_right "$1" "$cache/$1" || return 0
    rm -f "$cache/$1"
    if [ "$source" = directory ]; then
        [ -f "$origin/$1" ] || fail "The file $origin/$1 is missing."
        try "copy $origin/$1" cp "$origin/$1" "$cache/$1.part"
    else
        try "download $1 of RKE2 $to" resume "$1"
    fi
    if ! is_right "$1" "$cache/$1.part"; then
        rm "$cache/$1.part"
        fail "The checksum of $1 of RKE2 $to is not the checksum in $sums."
    fi
    sync "$cache/$1.part"
    mv "$cache/$1.part" "$cache/$1"
}
