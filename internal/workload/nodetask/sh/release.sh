# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# Fetches the new release into the folder "release" (an archive), or both releases into "packages" (RPM).

use_proxy() {
    while IFS= read -r variable; do export "${variable?}"; done <environment
    # curl ignores HTTP_PROXY in upper case.
    export http_proxy="${HTTP_PROXY:-${http_proxy-}}" https_proxy="${HTTPS_PROXY:-${https_proxy-}}" no_proxy="${NO_PROXY:-${no_proxy-}}"
}

# download NAME: the address may contain a password, so the address is no argument.
download() {
    printf '%s/%s/%s\n' "$(cat url)" "$(echo "$to" | sed 's/+/%2B/g')" "$1" | sed 's/["\\]/\\&/g; s/.*/url = "&"/' |
        curl --config - --fail --silent --show-error --location --globoff --proto =http,https --retry 2 \
            --connect-timeout 20 --speed-limit 1024 --speed-time 60 --max-time 900 --output "downloads/$1"
}

# obtain NAME: puts a file of the release into the folder "downloads".
obtain() {
    if [ -d "$artifacts/$to" ]; then
        [ -f "$artifacts/$to/$1" ] || fail "The file $artifacts/$to/$1 is missing."
        try "copy $artifacts/$to/$1" cp "$artifacts/$to/$1" downloads/
    else
        try "download $1 of RKE2 $to" download "$1"
    fi
}

sum_of() { sha256sum <"$1" | cut -d ' ' -f 1; }

listed_sum() { awk -v name="$1" '$2 == name || $2 == "*" name { print $1; exit }' "downloads/$sums"; }

obtain_sums() {
    obtain "$sums"
    [ ! -s checksum ] || [ "$(sum_of "downloads/$sums")" = "$(cat checksum)" ] ||
        fail "The checksum of $sums of RKE2 $to is not the checksum in the spec."
}

fetch_archive() {
    archive=rke2.linux-$arch.tar.gz
    obtain_sums
    obtain "$archive"
    [ "$(sum_of "downloads/$archive")" = "$(listed_sum "$archive")" ] || fail "The checksum of $archive of RKE2 $to is not the checksum in $sums."
    mkdir release
    try "unpack $archive" tar -xzpf "downloads/$archive" --no-same-owner -C release
    try "run the program of RKE2 $to" timeout 60 release/bin/rke2 --version
    found=$(release_of release/bin/rke2)
    [ "$found" = "$to" ] || fail "$archive contains RKE2 ${found:-of an unknown release}, not $to."
    if [ "$prefix" != /usr/local ]; then
        for file in release/lib/systemd/system/rke2-*.service release/bin/rke2-uninstall.sh; do
            [ ! -f "$file" ] || sed -i "s|/usr/local|$(printf '%s' "$prefix" | sed 's/[|&\\]/\\&/g')|" "$file"
        done
    fi
}

minor_of() { echo "${1#v}" | cut -d . -f 1,2; }

# fetch_packages RELEASE FOLDER: each minor version has a repository of its own.
fetch_packages() {
    version=$(echo "${1#v}" | tr +- '~~')
    mkdir -p "$2" repositories
    if [ -d "$artifacts/$1" ]; then
        for name in $names; do try "copy the package $name from $artifacts/$1" cp "$artifacts/$1/$name-$version"-*.rpm "$2"; done
        return
    fi
    [ ! -e air-gapped ] || fail "The folder $artifacts/$1 is missing. An air-gapped RPM host needs the packages of both releases."
    [ -f "$repository" ] || fail "The host has neither the repository $repository nor the folder $artifacts/$1."
    sed -E "s,([-/ ])1\.[0-9]+([-/ ]),\\1$(minor_of "$1")\\2,g" "$repository" >repositories/rancher-rke2.repo
    for name in $names; do
        if [ "$manager" = zypper ]; then
            try "download the package $name $version" timeout 900 zypper --non-interactive --gpg-auto-import-keys \
                --reposd-dir "$work/repositories" --cache-dir "$work/downloads/cache" --pkg-cache-dir "$work/downloads/rpm" download "$name=$version"
        else
            try "download the package $name $version" timeout 900 dnf --assumeyes --setopt="reposdir=$work/repositories" \
                download --destdir "$work/downloads/rpm" "$name-$version"
        fi
        file=$(find downloads/rpm -name "$name-$version-*.rpm" | head -n 1)
        try "check the signature of the package $name $version" rpm --checksig "$file"
        case $output in *'signatures OK'*) ;; *) fail "The package $name $version has no signature." ;; esac
        mv "$file" "$2"
    done
}

fetch_rpm() {
    ! command -v transactional-update >/dev/null || fail 'RPM installations with transactional-update are not supported.'
    [ -w "$prefix/bin" ] || fail "The folder $prefix/bin is read-only."
    need_space "$prefix/bin" 256
    manager=dnf repository=/etc/yum.repos.d/rancher-rke2.repo names=rke2-common
    [ ! -d /etc/zypp/repos.d ] || manager=zypper repository=/etc/zypp/repos.d/rancher-rke2.repo
    for name in rke2-server rke2-agent; do
        ! rpm --query --quiet "$name" || names="$names $name"
    done
    fetch_packages "$installed" packages/old
    rm -rf repositories
    fetch_packages "$to" packages/new
    [ ! -s checksum ] || fail 'A checksum of the artifacts is not supported for RPM installations.'
    try "test the installation of the packages of RKE2 $to" rpm --upgrade --oldpackage --test packages/new/*.rpm
    [ ! -f repositories/rancher-rke2.repo ] || echo "$repository" >packages/repository
}

# install_packages old|new: a scriptlet of the removed package must not restart RKE2.
install_packages() {
    [ ! -d packages ] || { timeout 300 rpm --upgrade --force --nopostun "packages/$1"/*.rpm && sync; }
}

fetch_release() {
    step="fetch RKE2 $to"
    rm -rf downloads release packages repositories
    [ "$installed" != "$to" ] || return 0
    case $(uname -m) in
    x86_64) arch=amd64 ;;
    aarch64) arch=arm64 ;;
    *) fail "The architecture $(uname -m) is not supported." ;;
    esac
    sums=sha256sum-$arch.txt
    [ ! -e air-gapped ] || [ -d "$artifacts/$to" ] || fail "The host is air-gapped, and the folder $artifacts/$to is missing."
    need_space "$work" 1024
    need_space "$data" 1024
    mkdir downloads
    use_proxy
    if rpm --query --quiet --file "$program" 2>/dev/null; then
        fetch_rpm
    else
        [ "$program" = "$prefix/bin/rke2" ] || fail "The program $program is not in a folder bin. Such an installation is not supported."
        [ -w "$prefix/bin" ] || fail "The folder $prefix/bin is read-only."
        fetch_archive
    fi
    copy_images
    pull_images
    rm -rf downloads
}
