# shellcheck shell=sh disable=SC2154 # common.sh sets the variables.
# The health of RKE2, as far as the host sees it. Static pods outlive a restart of RKE2, and the status of a Node outlives
# its kubelet, so an answer of the API server proves little.
components='etcd kube-apiserver kube-controller-manager kube-scheduler cloud-controller-manager kube-proxy'
manifests=$data/agent/pod-manifests

# get JSONPATH ARGUMENTS...
get() {
    kubeconfig=/etc/rancher/rke2/rke2.yaml
    [ "$service" = server ] && [ -f "$kubeconfig" ] || kubeconfig=$data/agent/kubelet.kubeconfig
    format=$1
    shift
    no_proxy='*' NO_PROXY='*' timeout 15 "$data/bin/kubectl" --kubeconfig="$kubeconfig" --request-timeout=3s \
        get "$@" --output="jsonpath=$format" 2>/dev/null
}

ready_path='{.status.conditions[?(@.type=="Ready")].status}'
get_node() { get "{.status.nodeInfo.kubeletVersion} $ready_path" node "$node"; }
get_lease() { get '{.spec.renewTime}' lease "$node" --namespace=kube-node-lease; }
get_pods() {
    get "{range .items[*]}{.metadata.name} {.metadata.annotations.kubernetes\\.io/config\\.hash} $ready_path \
{.status.containerStatuses[*].restartCount} {.status.containerStatuses[*].containerID}{\"\\n\"}{end}" \
        pods --namespace=kube-system --field-selector="spec.nodeName=$node"
}

uid_of() { sed -n 's/^  uid: "\{0,1\}\([^"]*\).*/\1/p' "$manifests/$1.yaml" 2>/dev/null; }

# image_of COMPONENT: prints nothing if the configuration chooses the image.
image_of() {
    configured "$1-image" || sed -n 's/^[ -]*image: *//p' "$manifests/$1.yaml" 2>/dev/null | head -n 1
}

# remember: notes the state before the switch.
remember() {
    echo "$installed" >before.release
    echo "$program" >before.program
    date +%s >before.time
    # A Node without a CNI is never ready. If the API server does not answer, the stricter rule applies.
    status=$(get_node || get_node) || status=' True'
    echo "${status##* }" >before.ready
    for component in $components; do
        [ ! -f "$manifests/$component.yaml" ] || echo "$component $(uid_of "$component")"
    done >before.uids
    remember_rotation
    remember_dependents
    remember_runtimes
    remember_surroundings
}

# unhealthy CAUSE
unhealthy() {
    cause=$1
    return 1
}

# may_lack COMPONENT: RKE2 removes some manifests at its start, and writes them again later.
may_lack() {
    grep -q "^$1 " before.uids || return 0
    case $1 in
    # The settings of other servers can turn these off, so only time shows that the manifest stays away.
    kube-proxy | cloud-controller-manager) lacking=$(larger "$lacking" 20) ;;
    *) is_disabled "$1" ;;
    esac
}

# pod_works COMPONENT: sets pod to the identity of a static pod's processes. A policy or a quota can refuse the mirror
# pod in the API. The container runtime does not know the readiness, so only time shows that the pod works.
pod_works() {
    uid=$(uid_of "$1")
    pod=$(printf '%s\n' "$pods" | awk -v name="$1-$node" -v uid="$uid" '$1 == name && $2 "" == uid')
    if [ -n "$pod" ]; then
        [ "$(echo "$pod" | cut -d ' ' -f 3)" = True ]
        return
    fi
    [ -n "$uid" ] && pod=$(crictl ps --quiet --state running --label "io.kubernetes.pod.uid=$uid" 2>/dev/null) && [ -n "$pod" ] || return
    lacking=60
}

# check RELEASE OTHER_RELEASE: sets cause, or else sets seen to the identities of the processes that must keep running.
check() {
    lacking=0
    if [ -z "$renewed" ] && lease=$(get_lease); then
        [ "$lease" = "${first_lease:=$lease}" ] || renewed=yes
    fi
    check_reboot || return
    # RKE2 reports its start when the new API server is ready. At that moment RKE2 writes the remaining manifests.
    systemctl is-active --quiet "$unit" || unhealthy "$unit has not started" || return
    [ "$phase" != check ] || { check_certificates && check_keys; } || return
    status=$(get_node) && pods=$(get_pods) || unhealthy 'the API server does not answer' || return
    [ "${status%%[-+ ]*}" = "${1%%[-+]*}" ] || configured runtime-image || configured kubelet-path ||
        unhealthy "the kubelet does not report the version ${1%%[-+]*}" || return
    [ "${status##* }" = True ] || ! grep -qx True before.ready || unhealthy 'the Node is not ready' || return
    seen=$(grep -slx kubelet /proc/[0-9]*/comm || true)
    for component in $components; do
        if [ ! -f "$manifests/$component.yaml" ]; then
            may_lack "$component" || unhealthy "RKE2 has not written the new manifest of $component" || return
            continue
        fi
        case $(image_of "$component") in *":${2%%+*}-${2#*+}" | *":${2%%+*}-${2#*+}-"*)
            # A release may use the Kubernetes images of an earlier release with the same version of Kubernetes.
            [ "${1%%[-+]*}" = "${2%%[-+]*}" ] || unhealthy "RKE2 has not written the new manifest of $component" || return
            ;;
        esac
        pod_works "$component" || unhealthy "the static pod $component is not ready with its current manifest" || return
        seen="$seen $pod"
    done
}

# await_health RELEASE OTHER_RELEASE [LIMIT SECONDS]: fails with cause unless RKE2 is healthy for some seconds with the
# same processes. Each relapse doubles these seconds. If passive is set, the function starts and stops nothing.
await_health() {
    started=$passive first_lease='' renewed='' steady='' since=0 settle=${4:-5} lacked=0 mended=0
    uptime_now
    deadline=$((now + ${3:-$(cat health-timeout)}))
    [ ! -e keys ] || [ -n "$passive" ] || deadline=$((deadline + reload_seconds + 30))
    while :; do
        if [ -z "$passive" ] && [ "$mended" -lt 3 ] && has_empty_keys && ! is_disk_full; then
            stop_rke2
            remove_empty_keys
            started='' mended=$((mended + 1))
        fi
        if [ -z "$started" ] && systemctl start --no-block "$unit"; then
            started=yes
            # The health of the node may need these units.
            start_dependents
        fi
        if check "$1" "$2"; then cause='' seen="healthy $seen"; else seen=''; fi
        uptime_now
        if [ "$seen" != "$steady" ]; then
            [ -z "$steady" ] || [ "$settle" -ge 20 ] || [ "$lacked" != 0 ] || settle=$((settle * 2))
            steady=$seen since=$now lacked=$lacking
        fi
        if [ -n "$steady" ] && [ $((now - since)) -ge $((settle + lacking)) ]; then
            [ -z "$renewed" ] || return 0
            cause='the kubelet does not renew its Lease'
        fi
        # A healthy period that has begun in time may run to its end.
        if [ "$now" -ge "$deadline" ] && { [ -n "$cause" ] || [ "$since" -ge "$deadline" ]; }; then
            cause=${cause:-the kubelet or a static pod restarts repeatedly}
            return 1
        fi
        sleep 1
    done
}

# errors NAME: prints the last errors of a log. RKE2 logs each request that it refuses while the API server is away,
# and etcd warns about RKE2's files in its directory at each start.
errors() {
    grep -iE 'error|fatal|panic|unknown|invalid|(^| )[EF][0-9]{4} ' |
        grep -vE 'level=info|"level":"(info|warn)"|Sending .* response' | tail -n 20 | redact |
        awk '!seen[$0]++' | tail -n 2 | awk -v name="$1" 'NR == 1 { printf " Log of %s:", name } { printf " %s", $0 }'
}

# diagnosis: prints the last errors of the static pods with a new manifest, of the kubelet, and of RKE2. The result has
# a limit, so the pod that the cause names comes first.
diagnosis() {
    ! is_disk_full || printf ' The disk of %s is full.' "$data"
    layer_advice
    named='' others=''
    for component in $components; do
        case $cause in *" $component "*) named=$component ;; *) others="$others $component" ;; esac
    done
    for component in $named $others; do
        uid=$(uid_of "$component") || continue
        [ "$component" = "$named" ] || ! grep -qxF "$component $uid" before.uids || continue
        tail -qn 300 /var/log/pods/"kube-system_$component-${node}_$uid"/*/*.log 2>/dev/null | errors "$component"
    done
    case $cause in *kubelet* | *Node*) tail -n 500 "$data/agent/logs/kubelet.log" 2>/dev/null | errors 'the kubelet' ;; esac
    journalctl --unit="$unit" --lines=200 --output=cat --no-pager --since="@$(cat before.time)" 2>/dev/null | errors RKE2
}
