# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# The first process. Some infrastructure providers can't delete a Machine while this process runs, so the process fails
# when a step takes too long. The steps have a session of their own and go on, because an endpoint may only be late.
mkdir -p "$bootstrap_dir" "${bootstrap_script%/*}"
[ -e "$bootstrap_script" ] || cp -p "$0" "$bootstrap_script"
# This run replaces the steps of an earlier run, as a reboot would.
bootstrap_steps=$(cat "$bootstrap_dir/.steps" 2>/dev/null) && grep -qs supervise "/proc/$bootstrap_steps/cmdline" &&
    { kill -TERM "-$bootstrap_steps" || true; }
# A provider may try again at once, and the operator still needs the cause.
[ ! -e "$bootstrap_failure" ] || echo 'the script has been started again since' >>"$bootstrap_failure"
rm -f "$bootstrap_sentinel" "$bootstrap_faults" "$bootstrap_console" "$bootstrap_dir/script"
echo $$ >"$bootstrap_dir/.waiting"
# A command of the user may delete the script, or mount another file system there.
(umask 077 && : >"$bootstrap_log" && : >"$bootstrap_current" && bootstrap_unescape <"$0" >"$bootstrap_dir/script")
# The console is a named pipe that only this process keeps open. A detached job would keep an inherited descriptor.
mkfifo -m 600 "$bootstrap_console"
cat "$bootstrap_console" &
bootstrap_reader=$!
exec 7>"$bootstrap_console"
bootstrap_late=
trap bootstrap_late=yes USR1
$(command -v setsid) "${BASH:-/bin/sh}" "$bootstrap_dir/script" supervise "${2:-0}" </dev/null >>"$bootstrap_log" 2>&1 7>&- &
bootstrap_steps=$!
echo $! >"$bootstrap_dir/.steps"
trap 'kill -TERM "-$bootstrap_steps"' INT
# The timer counts its own pauses, because the time of day may jump during a first boot.
(
    bootstrap_last=none
    while command -p sleep 5 && kill -0 $$; do
        bootstrap_now=$(cat "$bootstrap_current")
        if [ "$bootstrap_now" != "$bootstrap_last" ]; then
            bootstrap_last=$bootstrap_now bootstrap_left=1800
            [ "$bootstrap_now" != "start $bootstrap_unit" ] || bootstrap_left=300
        fi
        bootstrap_left=$((bootstrap_left - 5))
        [ "$bootstrap_left" -gt 0 ] || { kill -USR1 $$ && exit; }
    done
) </dev/null >/dev/null 2>&1 7>&- &
bootstrap_code=0
wait "$bootstrap_steps" || bootstrap_code=$?
if [ -n "$bootstrap_late" ] && [ -e "$bootstrap_sentinel" ]; then
    bootstrap_code=0
elif [ -n "$bootstrap_late" ]; then
    bootstrap_code=124
    {
        journalctl --unit "$bootstrap_unit" --lines 10 || true
        grep -hs ^server: "$bootstrap_config" "$bootstrap_config".d/*.y*ml
    } >>"$bootstrap_log" 2>&1 || true
    bootstrap_fail 124 'the step takes too long, and goes on in the background'
fi
exec 7>&-
wait "$bootstrap_reader" || true
cat "$bootstrap_log"
[ "$bootstrap_code" -eq 0 ] ||
    printf 'bootstrap: failed in step: %s (exit code %s)\n' "$(cat "$bootstrap_current")" "$bootstrap_code"
exit "$bootstrap_code"
