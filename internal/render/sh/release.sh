# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# bootstrap_locate: finds the program that the service runs, its prefix and its release. Without a unit that names the
# program, the places of RKE2's install script and of its packages count.
bootstrap_locate() {
    bootstrap_started=$(systemctl cat "$bootstrap_unit" 2>/dev/null | grep '^[[:space:]]*ExecStart[[:space:]]*=' | tail -n 1 |
        tr -s " \t\"'=" '\n' | sed -n 's|^[-@:+!]*\(/.*/rke2\)$|\1|p' | head -n 1)
    for bootstrap_program in "$bootstrap_started" "${INSTALL_RKE2_TAR_PREFIX:+$INSTALL_RKE2_TAR_PREFIX/bin/rke2}" \
        "$(command -v rke2 || true)" /usr/local/bin/rke2 /opt/rke2/bin/rke2 /usr/bin/rke2 /usr/local/bin/rke2; do
        [ ! -f "$bootstrap_program" ] || break
    done
    bootstrap_prefix=${bootstrap_program%/*/rke2}
    bootstrap_release=$("$bootstrap_program" --version 2>/dev/null | sed -n 's/^rke2 version \([^ ]*\).*/\1/p')
}

# bootstrap_fits RELEASE
bootstrap_fits() { [ "$1" = "$bootstrap_wanted" ] || [ "${1%+*}" = "${bootstrap_also:-none}" ]; }

# bootstrap_install COMMAND...: runs the install script. After an interrupted installation, the mark remains.
bootstrap_install() {
    # The unit of another prefix overrides a new unit in /usr/local, so the release must replace the one in that prefix.
    case ${INSTALL_RKE2_TAR_PREFIX:+set}$bootstrap_started in
    /usr/bin/rke2 | /usr/local/bin/rke2) ;;
    /*/bin/rke2) [ ! -w "$bootstrap_started" ] || export INSTALL_RKE2_TAR_PREFIX="$bootstrap_prefix" ;;
    esac
    mkdir -p "${bootstrap_mark%/*}"
    : >"$bootstrap_mark"
    "$@"
    sync
    rm -f "$bootstrap_mark"
    bootstrap_locate
}

bootstrap_step "look for RKE2 $bootstrap_wanted on the machine image"
bootstrap_mark=$bootstrap_script.installing
bootstrap_locate
bootstrap_present=
if [ ! -e "$bootstrap_mark" ] && bootstrap_fits "$bootstrap_release" && systemctl cat "$bootstrap_unit" >/dev/null 2>&1; then
    # shellcheck disable=SC2034 # for the parts that install
    bootstrap_present=yes
fi
