# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Chooses what this process does. The first process supervises the others, so that a syntax error or an "exit 0" in a
# user's command does not count as success. The user's shell (shell.sh) starts new processes for Drover's steps, so
# that only exported variables reach the steps.
case ${1-} in
steps)
    # shellcheck disable=SC2034 # for resume.sh
    bootstrap_restarts=$2
    bootstrap_before
    exec "${BASH:-/bin/sh}" "$0"
    ;;
next)
    # next PATH CODE [STEP]: notes the result of a command. Then a step of the user begins, or RKE2 starts.
    exec </dev/null >>"$bootstrap_log" 2>&1
    umask 022
    bootstrap_path=${PATH-}
    PATH=$2
    [ "$3" -eq 0 ] || bootstrap_fault "$(cat "$bootstrap_current") failed (exit code $3)"
    if [ $# -eq 4 ]; then
        bootstrap_step "$4"
        exit
    fi
    # The user's directories stay in use if they exist, because exported variables may contain relative paths.
    env pwd -P >/dev/null 2>&1 || cd /
    [ -d "${TMPDIR-}" ] || unset TMPDIR
    [ "${bootstrap_path:-$2}" = "$2" ] || PATH=$bootstrap_path:$2
    export PATH
    unset IFS
    bootstrap_node_steps
    echo postRKE2Commands >"$bootstrap_current"
    exit
    ;;
esac

bootstrap_failure=$bootstrap_dir/bootstrap-failure
mkdir -p "$bootstrap_dir"
rm -f "$bootstrap_sentinel" "$bootstrap_failure" "$bootstrap_faults" "$bootstrap_console"
# A command of the user may delete the script, or mount another file system there.
(umask 077 && : >"$bootstrap_log" && : >"$bootstrap_current" && cp "$0" "$bootstrap_dir/script")
# The console is a named pipe that only this process keeps open. A detached job would keep an inherited descriptor.
mkfifo -m 600 "$bootstrap_console"
cat "$bootstrap_console" &
exec 7>"$bootstrap_console"
# bootstrap_show: closes the console, and prints the log.
bootstrap_show() {
    exec 7>&-
    wait
    rm -f "$bootstrap_console"
    cat "$bootstrap_log"
}
bootstrap_code=0
"${BASH:-/bin/sh}" "$bootstrap_dir/script" steps "${2:-0}" </dev/null >>"$bootstrap_log" 2>&1 7>&- || bootstrap_code=$?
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
        bootstrap_show
        exit 0
    fi
    ;;
esac
# A step that fails during a shutdown is only interrupted. Late in a shutdown, systemd does not answer.
[ ! -e "$bootstrap_hook" ] || case $(systemctl is-system-running) in
stopping | offline | unknown | '') ;;
*) bootstrap_unhook || true ;;
esac
bootstrap_show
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
