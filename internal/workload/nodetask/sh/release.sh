# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# Fetches the new release into the folder "release" (an archive), or both releases into "packages" (RPM).

# check_binary ORIGIN: runs a copy beside the installed binary, because other disks may be mounted with noexec. RKE2
# takes its name from the command.
check_binary() {
    count=0
    mkdir journal
    stage_file release/bin/rke2 "$program" 0:0 755
    ln -s "$new" downloads/rke2
    try "run the binary of RKE2 $to" timeout 60 downloads/rke2 --version
    found=$(release_of downloads/rke2)
    discard
    [ "$found" = "$to" ] || fail "$1 contains RKE2 ${found:-of an unknown release}, not $to."
}

# unpack_binary DIGEST: follows an index or a manifest to the layers, lowest first. Some content is missing, so an export
# can fail: containerd downloads neither other platforms nor a layer that it has unpacked for another image.
unpack_binary() (
    ctr content get "$1" >downloads/blob 2>/dev/null || return 0
    if [ "$(head -c 1 downloads/blob)" = '{' ]; then
        parts=$(grep -oE '"digest": *"sha[0-9]+:[0-9a-f]+"' downloads/blob | cut -d '"' -f 4)
        for part in $parts; do unpack_binary "$part"; done
    else
        tar -xf downloads/blob --no-same-owner -C downloads/layer opt/rke2 2>/dev/null || true
    fi
)

# fetch_binary: the image rke2-upgrade has the binary as /opt/rke2, and no units (github.com/rancher/rke2-upgrade).
# The function needs no mount, so it works with each snapshotter.
fetch_binary() {
    carrier=$(full_name "$(current_repository)/rke2-upgrade:$(tag_of "$to")")
    has_image "$carrier" || try "pull the image $carrier, because the host has neither $artifacts/$to nor install.artifactURL" pull_image "$carrier"
    mkdir -p downloads/layer release/bin
    try "read the image $carrier" ctr images list
    unpack_binary "$(printf '%s\n' "$output" | awk -v name="$carrier" '$1 == name { print $3 }')"
    rm downloads/blob
    [ -f downloads/layer/opt/rke2 ] || fail "The layers of the image $carrier in containerd lack the file /opt/rke2."
    mv downloads/layer/opt/rke2 release/bin/rke2
    chmod 755 release/bin/rke2
    check_binary "The image $carrier"
}

fetch_archive() {
    archive=rke2.linux-$arch.tar.gz
    [ -n "$(listed_sum "$archive")" ] || fail "$sums of RKE2 $to does not list $archive."
    obtain "$archive"
    mkdir release
    try "unpack $archive" tar -xzpf "$cache/$archive" --no-same-owner -C release
    check_binary "$archive"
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
    if [ -e air-gapped ] && { [ ! -f "$repository" ] || grep -qE '^[^#]*//rpm[-a-z]*\.rancher\.io' "$repository"; }; then
        fail "The directory $artifacts/$1 is missing. An air-gapped RPM host needs the packages of both releases, or your own repository in $repository."
    fi
    [ -f "$repository" ] || fail "The host has neither the repository $repository nor the directory $artifacts/$1."
    sed -E "s,([-/ ])1\.[0-9]+([-/ ]),\\1$(minor_of "$1")\\2,g" "$repository" >repositories/rancher-rke2.repo
    for name in $names; do
        ! cp "$cache/$name-$version"-*.rpm "$2" 2>/dev/null || continue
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
        cp "$2/${file##*/}" "$cache/package.part"
        sync "$cache/package.part"
        mv "$cache/package.part" "$cache/${file##*/}"
    done
}

fetch_rpm() {
    manager=dnf repository=/etc/yum.repos.d/rancher-rke2.repo names=rke2-common
    [ ! -d /etc/zypp/repos.d ] || manager=zypper repository=/etc/zypp/repos.d/rancher-rke2.repo
    for name in rke2-server rke2-agent; do
        ! rpm --query --quiet "$name" || names="$names $name"
    done
    fetch_packages "$installed" packages/old
    rm -rf repositories
    fetch_packages "$to" packages/new
    try "test the installation of the packages of RKE2 $to" rpm --upgrade --oldpackage --test packages/new/*.rpm
    [ ! -f repositories/rancher-rke2.repo ] || echo "$repository" >packages/repository
}

# install_packages old|new: a scriptlet of the removed package must not restart RKE2.
install_packages() {
    [ ! -d packages ] || { timeout 300 rpm --upgrade --force --nopostun "packages/$1"/*.rpm && sync -f /usr /etc /var/lib; }
}

# check_installation: sets method.
check_installation() {
    if rpm --query --quiet --file "$program" 2>/dev/null; then
        method=rpm
        ! command -v transactional-update >/dev/null || fail 'RPM installations with transactional-update are not supported.'
        [ ! -s checksum ] || fail 'A checksum of the artifacts is not supported for RPM installations.'
    else
        method=tar
        [ "$program" = "$prefix/bin/rke2" ] || fail "The binary $program is not in a directory named bin. Such an installation is not supported."
    fi
    [ -w "$prefix/bin" ] || fail "The directory $prefix/bin is read-only."
    [ "$method" = tar ] || need_space "$prefix/bin" 256
}

# fetch_release: the cheap checks come first, because Drover repeats a blocked preparation.
fetch_release() {
    step="fetch RKE2 $to" arch=$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/') source='' sums=sha256sum-$arch.txt
    rm -rf downloads release packages repositories
    mkdir downloads
    if [ "$installed" != "$to" ]; then
        case $arch in amd64 | arm64) ;; *) fail "The architecture $arch is not supported." ;; esac
        check_installation
        choose_source
        need_space "$work" 1024
        need_room 1024
        open_source
        plan_archives
        case $method-$source in rpm-*) fetch_rpm ;; *-registry) fetch_binary ;; *) fetch_archive ;; esac
        add_archives
        pull_images
    fi
    secure_runtime
    rm -rf downloads
}
