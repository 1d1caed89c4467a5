# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Verifies and installs the artifacts. Without an install script, the image must contain an installed RKE2.

# bootstrap_put: replaces the image archives of another release. The install script copies archives only if the
# all-in-one archive is among them, and does so to the default data directory.
bootstrap_put() {
    if [ "$bootstrap_from" != "$bootstrap_flat" ]; then
        for bootstrap_file in "$bootstrap_flat"/rke2-images*.linux-"$bootstrap_arch".tar* "$bootstrap_from"/rke2-images*.linux-"$bootstrap_arch".tar*; do
            [ -f "$bootstrap_file" ] || continue
            bootstrap_name=${bootstrap_file##*/}
            [ "${bootstrap_file%/*}" != "$bootstrap_flat" ] || bootstrap_is_own "${bootstrap_name%%.*}" || continue
            mkdir -p "$bootstrap_images"
            rm -f "$bootstrap_images/${bootstrap_name%%.*}".*tar*
            # The script would add the all-in-one archive a second time, in another format.
            case $bootstrap_images/$bootstrap_name in /var/lib/rancher/rke2/agent/images/rke2-images.*.gz) [ ! -f /opt/install.sh ] || continue ;; esac
            cp "$bootstrap_file" "$bootstrap_images"
        done
    fi
    if [ -f /opt/install.sh ]; then
        env INSTALL_RKE2_ARTIFACT_PATH="$bootstrap_from" INSTALL_RKE2_TYPE="$bootstrap_type" sh /opt/install.sh
    else
        cp "$bootstrap_temp/peek/bin/rke2" "$bootstrap_program.new"
        mv "$bootstrap_program.new" "$bootstrap_program"
    fi
}

if [ ! -f /opt/install.sh ]; then
    if ! systemctl cat "$bootstrap_unit" >/dev/null 2>&1; then
        echo 'the machine image has neither /opt/install.sh nor an installed RKE2'
        exit 1
    fi
    # The binary of a package belongs to rpm.
    [ -z "$bootstrap_present" ] && [ "$bootstrap_program" != /usr/bin/rke2 ] || bootstrap_from=
fi
if [ -n "$bootstrap_from" ]; then
    bootstrap_check_sums
    bootstrap_step "install RKE2 $bootstrap_wanted from $bootstrap_from"
    if [ "$bootstrap_from" != "$bootstrap_flat" ]; then
        (cd "$bootstrap_from" && sha256sum -c --ignore-missing "$bootstrap_sums")
        bootstrap_peek
    fi
    if bootstrap_fits "${bootstrap_found:-$bootstrap_wanted}"; then bootstrap_install bootstrap_put; else bootstrap_release=$bootstrap_found; fi
elif [ -z "$bootstrap_present" ]; then
    bootstrap_release=${bootstrap_found:-$bootstrap_release}
    echo "add $bootstrap_flat/$bootstrap_wanted to the machine image, or set install.artifactURL"
    [ -n "$bootstrap_release" ] || [ ! -f /opt/install.sh ] || exit 1
fi
rm -rf "$bootstrap_temp"
