# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# RKE2 does not start with a CIS profile if the user etcd, the group etcd or these kernel settings are missing
# (https://docs.rke2.io/security/hardening_guide). An image may have any of them.
bootstrap_step 'prepare the machine for the CIS profile'
bootstrap_group=--user-group
if getent group etcd >/dev/null 2>&1 || grep -qs '^etcd:' /etc/group; then
    bootstrap_group=--gid=etcd
fi
if ! id etcd >/dev/null 2>&1; then
    for bootstrap_file in /sbin/nologin /usr/sbin/nologin /bin/false; do
        [ ! -x "$bootstrap_file" ] || break
    done
    useradd --system "$bootstrap_group" --no-create-home --shell "$bootstrap_file" --comment 'etcd user' etcd
elif [ "$bootstrap_group" = --user-group ]; then
    groupadd --system etcd
fi
bootstrap_settings=/etc/sysctl.d/60-rke2-cis.conf
bootstrap_file=$(readlink -f "$bootstrap_program" || true)
for bootstrap_file in "$bootstrap_prefix" "${bootstrap_file%/*/*}" /usr/local /usr /opt/rke2; do
    bootstrap_file=$bootstrap_file/share/rke2/rke2-cis-sysctl.conf
    if [ -f "$bootstrap_file" ]; then
        mkdir -p /etc/sysctl.d
        # The image may have a link to the file of the release.
        rm -f "$bootstrap_settings"
        cp "$bootstrap_file" "$bootstrap_settings"
        break
    fi
done
if [ ! -f "$bootstrap_settings" ]; then
    bootstrap_fault 'the RKE2 release has no rke2-cis-sysctl.conf'
elif command -v sysctl >/dev/null; then
    sysctl -p "$bootstrap_settings"
else
    systemctl restart systemd-sysctl.service
fi || bootstrap_fault 'a kernel setting of the CIS profile could not be set'
