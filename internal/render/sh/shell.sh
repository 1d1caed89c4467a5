# shellcheck shell=sh
# The start of the user's shell. The functions set no variable and call no program by name, so that they neither change
# the user's state nor depend on that state. With -p, bash ignores exported functions.
readonly bootstrap_shell="${BASH:-/bin/sh}" bootstrap_flags="-e${BASH:+p}" bootstrap_search="$PATH"
bootstrap_next() {
    /usr/bin/env -u SHELLOPTS -u BASHOPTS -u BASH_ENV "$bootstrap_shell" "$bootstrap_flags" "$0" next "$bootstrap_search" "$@"
}

# bootstrap_at STEP CODE: reports a failure of the command before, begins the step, and keeps $?.
bootstrap_at() {
    bootstrap_next "$2" "$1"
    return "$2"
} 2>/dev/null

# bootstrap_on STEP CODE: the same, without a report, for a step that reads $? itself.
bootstrap_on() {
    bootstrap_next 0 "$1"
    return "$2"
} 2>/dev/null

# bootstrap_rke2 CODE: installs and starts RKE2.
bootstrap_rke2() {
    bootstrap_next "$1" || exit "$?"
}
