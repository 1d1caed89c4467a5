# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Chooses what this process does. The first process supervises the others, so that a syntax error or an "exit 0" in a
# user's command does not count as success. The user's shell (shell.sh) starts new processes for Drover's steps, so
# that only exported variables reach the steps.
case ${1-} in
steps)
    # shellcheck disable=SC2034 # for resume.sh
    bootstrap_restarts=$2
    bootstrap_before
    exec "${BASH:-/bin/sh}" "$0" commands
    ;;
next)
    # next SUPERVISOR PATH CODE [STEP]: notes the result of a command. Then a step of the user begins, or RKE2 starts.
    exec </dev/null >>"$bootstrap_log" 2>&1
    # shellcheck disable=SC3013 # dash, bash and BusyBox have -ef
    [ /proc/self/fd/7 -ef "/proc/$2/fd/1" ] || exec 7>/dev/null
    umask 022
    bootstrap_path=${PATH-}
    PATH=$3
    [ "$4" -eq 0 ] || bootstrap_fault "$(cat "$bootstrap_current") failed (exit code $4)"
    if [ $# -eq 5 ]; then
        bootstrap_step "$5"
        exit
    fi
    # The user's directories stay in use if they exist, because exported variables may contain relative paths.
    env pwd -P >/dev/null 2>&1 || cd /
    [ -d "${TMPDIR-}" ] || unset TMPDIR
    [ "${bootstrap_path:-$3}" = "$3" ] || PATH=$bootstrap_path:$3
    export PATH
    unset IFS
    bootstrap_node_steps
    exit
    ;;
esac

bootstrap_failure=$bootstrap_dir/bootstrap-failure
mkdir -p "$bootstrap_dir"
rm -f "$bootstrap_sentinel" "$bootstrap_failure" "$bootstrap_faults"
# A command of the user may delete the script, or mount another file system there.
(umask 077 && : >"$bootstrap_log" && : >"$bootstrap_current" && cp "$0" "$bootstrap_dir/script")
exec 7>&1
bootstrap_code=0
# With a redirection of the command itself, dash would change this process's descriptor 1 in the meantime.
(exec "${BASH:-/bin/sh}" "$bootstrap_dir/script" steps "${2:-0}" </dev/null >>"$bootstrap_log" 2>&1) || bootstrap_code=$?
bootstrap_last=$(cat "$bootstrap_current")
case $bootstrap_code:$bootstrap_last in
*:done | 0:postRKE2Commands*)
    if [ -e "$bootstrap_sentinel" ]; then
        {
            [ "$bootstrap_code" -eq 0 ] || bootstrap_fault "a trap of the commands failed (exit code $bootstrap_code)"
            if [ -e "$bootstrap_faults" ]; then
                bootstrap_step 'report on the Node what went wrong'
                bootstrap_retry 12 5 bootstrap_annotate "$bootstrap_annotation=$(cat "$bootstrap_faults")" || true
                bootstrap_step 'done'
            fi
        } >>"$bootstrap_log" 2>&1
        cat "$bootstrap_log"
        exit 0
    fi
    ;;
esac
# A step that fails during a shutdown is only interrupted. Late in a shutdown, systemd does not answer.
[ ! -e "$bootstrap_hook" ] || case $(systemctl is-system-running) in
stopping | offline | unknown | '') ;;
*) bootstrap_unhook || true ;;
esac
cat "$bootstrap_log"
umask 077
{
    printf 'step: %s\nexit code: %s\n' "$bootstrap_last" "$bootstrap_code"
    [ "$bootstrap_code" -ne 0 ] || echo 'the step ended the script before all steps were done'
    if [ -e "$bootstrap_faults" ]; then
        echo 'went wrong before:'
        cat "$bootstrap_faults"
    fi
    echo 'last lines of output:'
    tail -n 20 "$bootstrap_log"
} >"$bootstrap_failure"
printf 'bootstrap: failed in step: %s (exit code %s)\n' "$bootstrap_last" "$bootstrap_code"
exit $((bootstrap_code ? bootstrap_code : 1))
