# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Waits until the service is ready. RKE2 exits after some temporary errors, such as a load balancer that does not know a
# server yet, and systemd restarts RKE2. Therefore a failed start is repeated for five minutes.
bootstrap_again=
bootstrap_attempt() {
    [ -z "$bootstrap_again" ] || bootstrap_end_if_stopped
    bootstrap_again=yes
    bootstrap_start
}
bootstrap_end=0
bootstrap_retry 60 5 bootstrap_attempt || bootstrap_end=$?
[ ! -e "$bootstrap_hook" ] || systemctl enable "$bootstrap_unit"
[ "$bootstrap_end" = 0 ] || { journalctl --unit "$bootstrap_unit" --lines 20 || true; exit "$bootstrap_end"; }
bootstrap_unhook
# "$@" are the files that record the success.
for bootstrap_file; do
    mkdir -p "${bootstrap_file%/*}"
    echo success >"$bootstrap_file"
done
