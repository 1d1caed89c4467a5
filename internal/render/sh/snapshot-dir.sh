# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# RKE2 creates only its default directory, and neither saves nor downloads a snapshot without the directory.
{ mkdir -p "${bootstrap_snapshots%/*}/" && (umask 077 && mkdir -p "$bootstrap_snapshots"); } ||
    bootstrap_fault 'the directory for snapshots could not be created'
