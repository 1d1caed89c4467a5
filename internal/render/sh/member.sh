# shellcheck shell=sh disable=SC2154 # Other parts and the renderer set the variables.
# bootstrap_name_member: names the etcd member <node>-<suffix>, unless there is a member already. RKE2 reads the name
# from a file, and chooses a name if the file does not exist. The function finds the name of the node as RKE2 does: the
# last node-name in the configuration, or else the host name, in lower case.
bootstrap_name_member() (
    export LC_ALL=C
    bootstrap_etcd=$bootstrap_data/server/db/etcd
    [ ! -s "$bootstrap_etcd/name" ] && [ ! -e "$bootstrap_etcd/member" ] || exit 0
    bootstrap_node=$(sed -n "s/^node-name:[ '\"]*\([A-Za-z0-9.-]*\).*/\1/p" \
        "$bootstrap_config" "$bootstrap_config".d/*.y*ml 2>/dev/null | tail -n 1)
    mkdir -p "$bootstrap_data"
    umask 077
    mkdir -p "$bootstrap_etcd"
    printf '%s-%s' "${bootstrap_node:-$(uname -n)}" "$bootstrap_suffix" | tr '[:upper:]' '[:lower:]' >"$bootstrap_etcd/name"
)
bootstrap_step 'name the etcd member'
bootstrap_name_member
