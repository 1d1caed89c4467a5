# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# Pins the name of the Node. Without node-name, RKE2 takes the host name at each start, and registers a second Node
# when that name has changed (k3s-io/k3s: pkg/util, GetHostnameAndIPs). RKE2 appends the ID of with-node-id to the pin.
# The pin would override config.yaml and the service's variables, so a name from there or from a cloud prevents it.
# Until the Node has registered, another run of the script takes a corrected host name.
bootstrap_file=$bootstrap_config.d/00-node-name.yaml
[ -e "$bootstrap_data/agent/client-kubelet.crt" ] || rm -f "$bootstrap_file"
bootstrap_text=$(set +e; exec 2>/dev/null; systemctl cat "$bootstrap_unit"; systemctl show-environment; cat /etc/systemd/system/"$bootstrap_unit".d/*) || true
bootstrap_node=$(uname -n)
# shellcheck disable=SC2046 # systemd also expands wildcards
[ "${bootstrap_node%%.*}" = localhost ] || echo "$bootstrap_text" | grep -hsv '^ *#' - "$bootstrap_config" "$bootstrap_config".d/*.[Yy]*[Ll] \
    $(echo "$bootstrap_text" | sed -n "s/%[Np]/${bootstrap_unit%.*}/;s/^ *EnvironmentFile *= *-*//p") |
    grep -E "RKE2_NODE_NAME|(^|[{, \"'])node-name[\"' +]*:|provider-(name|metadata)[\"' ]*:[\"' ]*(aws|true)|PROVIDER_NAME=.?aws" >/dev/null ||
    { mkdir -p "$bootstrap_config.d" && echo "node-name: '$bootstrap_node'" >"$bootstrap_file"; }
