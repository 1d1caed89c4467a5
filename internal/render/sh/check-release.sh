# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Checks the release that the service will run, which may be in another prefix than the installed release. Another patch
# release is reported. Another minor release is refused, because servers of different minor releases must join in order,
# and the control plane knows only the requested release.
if [ "$bootstrap_release" != "$bootstrap_wanted" ]; then
    bootstrap_fault "the machine image has RKE2 ${bootstrap_release:-of an unknown release}, not $bootstrap_wanted"
    case $bootstrap_release in
    '' | "${bootstrap_wanted%"${bootstrap_wanted#*.*.}"}"*) ;;
    *) exit 1 ;;
    esac
fi
