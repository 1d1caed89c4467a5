# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Restores the SELinux contexts of the installed files, because the archive of a release contains no contexts.
if command -v restorecon >/dev/null 2>&1; then
    for bootstrap_file in /etc/rancher /opt/rke2 "$bootstrap_prefix"/bin/rke2* "$bootstrap_prefix"/lib/systemd/system/rke2-* \
        /etc/systemd/system/rke2-*; do
        [ ! -e "$bootstrap_file" ] || restorecon -R "$bootstrap_file" || true
    done
fi
