# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Chooses what this process does. The first process only waits (wait.sh). The second supervises the others, so that a
# syntax error or an "exit 0" in a user's command does not count as success. The user's shell (shell.sh) starts new
# processes for Drover's steps, so that only exported variables reach the steps.

# bootstrap_fail CODE [WHY]: writes what has failed.
bootstrap_fail() (
    umask 077
    exec >"$bootstrap_failure"
    printf 'step: %s\nexit code: %s\n' "$(cat "$bootstrap_current")" "$1"
    [ -z "${2-}" ] || echo "$2"
    if [ -e "$bootstrap_faults" ]; then
        echo 'went wrong before:'
        cat "$bootstrap_faults"
    fi
    echo 'last lines of output:'
    tail -n 20 "$bootstrap_log"
)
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
supervise)
    bootstrap_code=0
    "${BASH:-/bin/sh}" "$0" steps "$2" || bootstrap_code=$?
    case $bootstrap_code:$(cat "$bootstrap_current") in
    *:done | 0:postRKE2Commands*)
        if [ -e "$bootstrap_sentinel" ]; then
            rm -f "$bootstrap_failure"
            [ "$bootstrap_code" -eq 0 ] || bootstrap_fault "a trap of the commands failed (exit code $bootstrap_code)"
            if [ -e "$bootstrap_faults" ]; then
                bootstrap_step 'report on the Node what went wrong'
                bootstrap_retry 12 5 bootstrap_annotate "$bootstrap_annotation=$(cat "$bootstrap_faults")" || true
                bootstrap_step 'done'
            fi
            exit 0
        fi
        ;;
    esac
    # A step that fails during a shutdown is only interrupted. Late in a shutdown, systemd does not answer.
    case $(systemctl is-system-running) in
    stopping | offline | unknown | '') ;;
    *) bootstrap_unhook || true ;;
    esac
    if [ "$bootstrap_code" -eq 0 ]; then
        bootstrap_fail 0 'the step ended the script before all steps were done'
        exit 1
    fi
    bootstrap_fail "$bootstrap_code"
    exit "$bootstrap_code"
    ;;
esac
