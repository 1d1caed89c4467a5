# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Takes "$@" as PATH DIGEST, repeated, and makes the files what the spec says. Some infrastructure providers run a
# cloud-config without cloud-init, and know only path, content and mode. The first $bootstrap_needed files are those
# without which RKE2 must not start.
bootstrap_step 'files'
bootstrap_staged=$bootstrap_home/files
bootstrap_temp=$bootstrap_dir/.file
bootstrap_decode() { tr -d ' \t\n' | base64 -d; }
bootstrap_unpack() { bootstrap_decode | gzip -d; }

# bootstrap_mend PATH DIGEST: does to $bootstrap_from what the provider has left out. The digest "-" fits any content.
bootstrap_mend() {
    [ "$2" != - ] || bootstrap_find_variables "$bootstrap_from" "$1"
    for bootstrap_way in bootstrap_unescape bootstrap_decode bootstrap_unpack cat; do
        (umask 077 && "$bootstrap_way" <"$bootstrap_from" >"$bootstrap_temp") 2>/dev/null || continue
        if [ "$2" = - ] || [ "$2" = "$(bootstrap_digest <"$bootstrap_temp")" ]; then
            cmp -s "$bootstrap_temp" "$bootstrap_from" || cat "$bootstrap_temp" >"$bootstrap_from"
            return
        fi
    done
    bootstrap_fault "$1 does not have the content of the spec"
}

# bootstrap_receive PATH DIGEST
bootstrap_receive() {
    bootstrap_from=$1
    [ ! -e "$bootstrap_staged$1" ] || bootstrap_from=$bootstrap_staged$1
    [ -e "$bootstrap_from" ] && bootstrap_mend "$@" || return
    [ "$bootstrap_from" = "$1" ] || (umask 022 && mkdir -p "${1%/*}" && cp -p "$bootstrap_from" "$1") || return
    # A provider may give a new directory the mode of its first file. The script is the first file beside config.yaml.
    [ "$bootstrap_from" = "$1" ] || [ "$1" = "$bootstrap_config" ] || return 0
    case $(ls -dlL "${bootstrap_from%/*}/") in d??-*) chmod 755 "${1%/*}/" ;; esac
}

bootstrap_find_variables "$bootstrap_script" 'a command'
while [ $# -gt 0 ]; do
    # In a later run, the user's commands may have changed the files, and a restore has deleted its settings.
    if [ -d "$bootstrap_staged" ]; then
        bootstrap_receive "$1" "$2"
    else
        [ -e "$1" ] || [ "$bootstrap_needed" -gt 0 ]
    fi || {
        bootstrap_fault "$1 was not written"
        [ "$bootstrap_needed" -le 0 ] || exit 1
    }
    bootstrap_needed=$((bootstrap_needed - 1))
    shift 2
done
sync
rm -rf "$bootstrap_staged" "$bootstrap_temp"
[ -e "$bootstrap_config" ] || { echo "$bootstrap_config is gone: delete the Machine" && exit 1; }
