# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Turns off the service of the other role, because an image may contain both. The service may be missing, and systemctl
# can't mask a unit file in /etc/systemd/system.
bootstrap_step "enable $bootstrap_unit"
for bootstrap_verb in stop disable mask; do
    systemctl "$bootstrap_verb" "$bootstrap_other" || true
done
# After a power cut, the enabled service must find the release, the member's name and the mark of a restore.
sync
systemctl daemon-reload
# cloud-init may run the hook only after the enabled services have started, and a damaged RKE2 can start for ever. So
# if cloud-init will run the hook, start.sh enables the service.
# shellcheck disable=SC2015 # Both are conditions.
[ -e "$bootstrap_hook" ] && [ -e /run/cloud-init/enabled ] || systemctl enable "$bootstrap_unit"
bootstrap_step "start $bootstrap_unit"
# bootstrap_end_if_stopped: steps in the background must not start a service that a cleanup has stopped. After a failed
# start, the service is "activating", because systemd restarts the service.
bootstrap_end_if_stopped() {
    bootstrap_awaited || systemctl is-active "$bootstrap_unit" | grep ^activ || exit
}
# "systemctl start" also succeeds if ExecCondition of the unit prevents the start.
bootstrap_start() {
    systemctl start "$bootstrap_unit" && systemctl is-active "$bootstrap_unit"
}
