# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Verifies and installs the artifacts of the machine image. Without an install script, the image must contain an
# installed RKE2.
if [ -f /opt/install.sh ]; then
    if [ -n "$bootstrap_sum" ]; then
        bootstrap_step 'check the checksum of the artifacts'
        for bootstrap_file in /opt/rke2-artifacts/sha256sum*.txt; do
            printf '%s  %s\n' "$bootstrap_sum" "$bootstrap_file" | sha256sum -c -
        done
    fi
    bootstrap_step "install RKE2 $bootstrap_wanted from /opt/rke2-artifacts"
    bootstrap_install env INSTALL_RKE2_ARTIFACT_PATH=/opt/rke2-artifacts INSTALL_RKE2_TYPE="$bootstrap_type" sh /opt/install.sh
elif ! systemctl cat "$bootstrap_unit" >/dev/null 2>&1; then
    echo 'the machine image has neither /opt/install.sh nor an installed RKE2'
    exit 1
fi
