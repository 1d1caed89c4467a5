# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Waits until the service is ready. RKE2 exits after some temporary errors, such as a load balancer that does not know a
# server yet, and systemd restarts RKE2. Therefore a failed start is repeated for five minutes.
bootstrap_again=
bootstrap_attempt() {
    [ -z "$bootstrap_again" ] || bootstrap_end_if_stopped
    bootstrap_again=yes
    bootstrap_start
}
# After a failure, bootstrap_retry leaves the code of the last attempt.
bootstrap_retry 60 5 bootstrap_attempt && bootstrap_code=0
sync
[ ! -e /run/cloud-init/enabled ] || systemctl enable "$bootstrap_unit"
[ "$bootstrap_code" = 0 ] || { journalctl --unit "$bootstrap_unit" --lines 20 || true; exit "$bootstrap_code"; }
bootstrap_unhook
# "$@" are the files that record the success.
for bootstrap_file; do
    mkdir -p "${bootstrap_file%/*}"
    echo success >"$bootstrap_file"
done
