# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# cloud-init runs the script only once. The hook runs the script again if a restart interrupts the bootstrap, and counts
# the restarts, because a command of the user may restart the machine in each run.
if [ "$bootstrap_restarts" -gt 3 ]; then
    bootstrap_step 'resume after a restart'
    echo 'restarts interrupted the bootstrap 4 times: check preRKE2Commands for a reboot'
    exit 1
elif [ -d "${bootstrap_hook%/*}" ]; then
    # A power loss must not leave an empty hook. cloud-init would also run a file beside the hook.
    bootstrap_file=${bootstrap_hook%/*}.new
    printf '#!/bin/sh\nexec /bin/sh %s resume %s\n' "$bootstrap_script" $((bootstrap_restarts + 1)) >"$bootstrap_file"
    chmod 700 "$bootstrap_file"
    sync
    mv "$bootstrap_file" "$bootstrap_hook"
    sync
fi
