# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Reports which of the files "$@" are missing.
bootstrap_step 'files'
for bootstrap_file; do
    [ -e "$bootstrap_file" ] || bootstrap_fault "cloud-init did not write $bootstrap_file"
done
