#!/bin/sh
# Stands in for the RKE2 install script of https://get.rke2.io on a lab machine.
# It takes the same variables and fails where the original fails; what it
# installs is a release of the lab's own RKE2.
set -e

info() { echo "[INFO] " "$@"; }
fatal() { echo "[ERROR] " "$@" >&2; exit 1; }

PREFIX="${INSTALL_RKE2_TAR_PREFIX:-/usr/local}"
TYPE="${INSTALL_RKE2_TYPE:-${INSTALL_RKE2_EXEC:-server}}"
METHOD="${INSTALL_RKE2_METHOD:-tar}"
RELEASES="${INSTALL_RKE2_ARTIFACT_URL:-https://github.com/rancher/rke2/releases/download}"
CHANNEL_URL="${INSTALL_RKE2_CHANNEL_URL:-https://update.rke2.io/v1-release/channels}"

# well_formed VERSION: vX.Y.Z[-rcN]+rke2rN
well_formed() {
    printf '%s\n' "$1" | grep -Eq '^v[0-9]+\.[0-9]+\.[0-9]+(-rc[0-9]+)?\+rke2r[0-9]+$'
}

choose_version() {
    if [ -n "${INSTALL_RKE2_ARTIFACT_PATH}" ]; then
        [ -r "${INSTALL_RKE2_ARTIFACT_PATH}/version" ] ||
            fatal "no RKE2 artifacts found in ${INSTALL_RKE2_ARTIFACT_PATH}"
        VERSION="$(cat "${INSTALL_RKE2_ARTIFACT_PATH}/version")"
        info "using local RKE2 installation artifacts in ${INSTALL_RKE2_ARTIFACT_PATH}"
        return
    fi
    VERSION="${INSTALL_RKE2_VERSION}"
    if [ -z "${VERSION}" ]; then
        info "finding release for channel ${INSTALL_RKE2_CHANNEL:-stable}"
        curl -fsSL -o /dev/null "${CHANNEL_URL}/${INSTALL_RKE2_CHANNEL:-stable}" ||
            fatal "failed to find a version for channel ${INSTALL_RKE2_CHANNEL:-stable}: set INSTALL_RKE2_VERSION"
    fi
    info "using ${VERSION} as release"
}

fetch() {
    well_formed "${VERSION}" && return
    url="${RELEASES}/$(printf '%s' "${VERSION}" | sed 's/+/%2B/g')/sha256sum-amd64.txt"
    info "downloading checksums at ${url}"
    curl -fsSL -o /dev/null "${url}"
}

case "${TYPE}" in
server | agent) ;;
*) fatal "unknown INSTALL_RKE2_TYPE '${TYPE}': it must be server or agent" ;;
esac
case "${METHOD}" in
tar) ;;
rpm) fatal "this system has neither yum nor zypper: INSTALL_RKE2_METHOD must be tar" ;;
*) fatal "unknown INSTALL_RKE2_METHOD '${METHOD}': it must be tar or rpm" ;;
esac

choose_version
fetch
well_formed "${VERSION}" || fatal "'${VERSION}' is not an RKE2 version"
info "unpacking tarball file to ${PREFIX}"
FILES="$(mktemp -d)"
/run/lab/bin/lab-artifacts "${VERSION}" "${FILES}"
mkdir -p "${PREFIX}"
tar -xzmf "${FILES}"/rke2.linux-*.tar.gz -C "${PREFIX}"
rm -r "${FILES}"
# systemd does not look below other prefixes.
if [ "${PREFIX}" != /usr/local ]; then
    sed -i "s|/usr/local|${PREFIX}|" "${PREFIX}"/lib/systemd/system/rke2-*.service
    mkdir -p /etc/systemd/system
    mv -f "${PREFIX}"/lib/systemd/system/rke2-*.service /etc/systemd/system/
fi
