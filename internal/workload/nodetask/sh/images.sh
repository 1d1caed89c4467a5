# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# The images of the new release.

# copy_images: RKE2 imports the archives in agent/images. The archives of the installed release stay for a revert.
copy_images() {
    images=$data/agent/images
    for file in "$images"/drover-*; do
        case ${file##*/} in "drover-$installed-"* | "drover-$to-"*) ;; *) rm -f "$file" ;; esac
    done
    for file in "$artifacts/$to"/rke2-images*.tar*; do
        name=${file##*/}
        case $name in *.linux-"$arch".*) ;; *.linux-* | *.windows-*) continue ;; esac
        [ -f "$file" ] || continue
        ! cmp -s "$file" "$images/drover-$to-$name" || continue
        # The copy, and the layers in containerd, packed and unpacked.
        need_space "$data" $(($(wc -c <"$file") * 5 / 1048576 + 1024))
        mkdir -p "$images"
        try "copy $file" cp "$file" "$data/agent/.drover-images"
        if [ -f "downloads/$sums" ] && [ -n "$(listed_sum "$name")" ]; then
            [ "$(sum_of "$data/agent/.drover-images")" = "$(listed_sum "$name")" ] || fail "The checksum of $file is not the checksum in $sums."
        fi
        sync "$data/agent/.drover-images"
        mv "$data/agent/.drover-images" "$images/drover-$to-$name"
        sync "$images"
    done
}

# pull IMAGE: does nothing if the start of RKE2 would use other registries or credentials than crictl does now.
pull() {
    [ ! -e new-registry ] && [ -x "$data/bin/crictl" ] && ! configured image-credential-provider-config || return 0
    for file in /var/lib/rancher/credentialprovider/config.yaml /var/lib/kubelet/config.json /root/.docker/config.json; do
        [ ! -e "$file" ] || return 0
    done
    export CRI_CONFIG_FILE="$data/agent/etc/crictl.yaml"
    timeout 60 "$data/bin/crictl" inspecti "$1" >/dev/null 2>&1 || try "pull the image $1" timeout 900 "$data/bin/crictl" pull "$1"
}

# pull_images: RKE2 does not start without its runtime image. Only a list from the network has the tags of the static pods.
pull_images() {
    for file in "$images/drover-$to-rke2-images".* "$images/drover-$to-rke2-images-core".*; do
        [ ! -f "$file" ] || return 0
    done
    list=rke2-images-core.linux-$arch.txt registry=''
    if [ -d "$artifacts/$to" ] || ! download "$list" 2>/dev/null; then : >"downloads/$list"; fi
    for component in $components; do
        image=$(image_of "$component")
        name=${image%:*}
        case $name in */hardened-kubernetes) registry=${name%/*} ;; esac
        tag=$(awk -F : -v name="${name##*/}" '{ sub(/.*\//, "") } $1 == name { print $2; exit }' "downloads/$list")
        [ -z "$tag" ] || pull "$name:$tag"
    done
    [ -z "$registry" ] || configured runtime-image || grep -qx 'scalar runtime-image' settings ||
        pull "$registry/rke2-runtime:$(echo "$to" | tr + -)"
}

# retire_images: runs when RKE2 is healthy with the change.
retire_images() { :; }

# drop_images: runs when a task ends, with any result or without one.
drop_images() { rm -f "$data/agent/.drover-images"; }
