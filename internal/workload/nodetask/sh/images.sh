# shellcheck shell=sh disable=SC2034,SC2154 # The parts of task.sh share variables.
# The images of a change, in containerd and in the registries of the node.

has_tools() { [ -x "$data/bin/crictl" ]; }
crictl() { CRI_CONFIG_FILE="$data/agent/etc/crictl.yaml" timeout 900 "$data/bin/crictl" "$@" </dev/null; }
has_other_runtime() { [ -n "$(current_value container-runtime-endpoint)" ]; }
has_image() { crictl inspecti "$1" >/dev/null 2>&1; }

ctr() (
    socket=$(sed -n 's|^runtime-endpoint: *\(unix://\)\{0,1\}||p' "$data/agent/etc/crictl.yaml" 2>/dev/null || true)
    snapshotter=$(current_value snapshotter)
    export CONTAINERD_SNAPSHOTTER="${snapshotter:-overlayfs}"
    timeout 900 "$data/bin/ctr" --address "${socket:-/run/k3s/containerd/containerd.sock}" --namespace k8s.io "$@" </dev/null
)

tag_of() { echo "$1" | tr + -; }

# full_name IMAGE: prints the name that containerd uses.
full_name() {
    case $1 in
    index.docker.io/*) echo "${1#index.}" ;;
    */*) case ${1%%/*} in *[.:]* | localhost) echo "$1" ;; *) echo "docker.io/$1" ;; esac ;;
    *) echo "docker.io/library/$1" ;;
    esac
}

# is_private IMAGE: RKE2 writes a hosts.toml for each mirror in registries.yaml.
is_private() (
    registry=$(full_name "$1") hosts=$data/agent/etc/containerd/certs.d
    registry=${registry%%/*}
    case $registry in docker.io | registry.rancher.com) grep -qs '^\[host\.' "$hosts/$registry/hosts.toml" "$hosts/_default/hosts.toml" ;; esac
)

pull_image() {
    if [ -e air-gapped ] && ! is_private "$1"; then
        echo 'the host is air-gapped, and has no private registry for the image'
        return 1
    fi
    crictl pull "$1"
}

# pulls_differ: reports whether the start of RKE2 would use other registries or credentials than crictl does now.
pulls_differ() {
    [ -e new-registry ] || configured image-credential-provider-config || [ -e /var/lib/rancher/credentialprovider/config.yaml ] ||
        [ -e /var/lib/kubelet/config.json ] || [ -e /root/.docker/config.json ]
}

# pull IMAGE: a failure counts only if the kubelet would fail too.
pull() {
    has_tools && ! has_image "$1" || return 0
    if pulls_differ; then pull_image "$1" >/dev/null 2>&1 || true; else try "pull the image $1" pull_image "$1"; fi
}

# current_repository: prints the place of RKE2's images, as in docker.io/rancher. An agent gets its registry from a
# server, so the images in use know more than the settings.
current_repository() (
    for component in $components; do
        image=$(image_of "$component" || true)
        case $image in */hardened-kubernetes:*) full_name "${image%/*}" && return ;; esac
    done
    image=$(configured runtime-image || cat "$data/bin/../.extracted" 2>/dev/null || true)
    case $image in */rke2-runtime:*) full_name "${image%/*}" && return ;; esac
    registry=$(current_value system-default-registry)
    full_name "${registry:-docker.io}/rancher"
)

desired_repository() (
    registry=$(desired_value system-default-registry)
    if [ "$registry" = "$(current_value system-default-registry)" ]; then current_repository; else full_name "${registry:-docker.io}/rancher"; fi
)

# built_in BINARY NAME: prints defaults of RKE2. The Go compiler records the flags that set them (scripts/build-binary).
built_in() { grep -saoE "pkg/images\.Default($2)=[-./:_0-9A-Za-z]+" "$1" | cut -d = -f 2; }

# pull_images: gets the images of the static pods and the pause image, unless an archive of the release has them.
pull_images() {
    has_tools && ! is_planned rke2-images && ! is_planned rke2-images-core || return 0
    list=downloads/list desired=$(desired_repository)
    if [ "$source" != network ] || ! download "rke2-images-core.linux-$arch.txt" "$list" 2>/dev/null; then
        built_in release/bin/rke2 '[A-Za-z]*Image' >"$list"
    fi
    used=$(configured pause-image || echo mirrored-pause:; for component in $components; do image_of "$component" || true; done)
    for image in $(printf '%s\n' "$used" | sed 's|.*/||; s/:.*//' | sort -u); do
        tag=$(awk -F : -v name="$image" '{ sub(/.*\//, "") } $1 == name { print $2; exit }' "$list")
        [ -n "$tag" ] || continue
        # An image of a previous archive proves nothing about the registry that replaces the archive.
        [ ! -s "$dir/previous-archives" ] || pulls_differ || try "pull the image $desired/$image:$tag" pull_image "$desired/$image:$tag"
        pull "$desired/$image:$tag"
    done
}
