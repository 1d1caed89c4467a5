# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Takes "$@" as PATH OWNER MODE, repeated. A change of the owner clears setuid bits.
while [ $# -gt 0 ]; do
    { chown "$2" "$1" && chmod "$3" "$1"; } || bootstrap_fault "the owner of $1 could not be set to $2"
    shift 3
done
