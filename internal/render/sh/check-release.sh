# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Checks the release that the service will run, which may be in another prefix than the installed release. Another
# release is refused, because the order of an upgrade and each change in place rely on the version of the Machine.
if ! bootstrap_fits "$bootstrap_release"; then
    bootstrap_fault "the machine image has RKE2 ${bootstrap_release:-of an unknown release}, not $bootstrap_wanted"
    [ -z "$bootstrap_release" ] || exit 1
fi
