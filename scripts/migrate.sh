#!/usr/bin/env bash
# Usage: migrate.sh show | save | check-image IMAGE | pause | clean-up | resume | verify
# The steps of docs/migrate-from-caprke2.md that are the same for every installer. Each step acts on the current context
# of kubectl, stops at the first error, and can be repeated. No step deletes a CRD.
# Each release has this file, so the script needs only bash and kubectl, and no other file of the repository.
set -euo pipefail
backup=~/drover-migration
providers='cluster.x-k8s.io/provider in (bootstrap-rke2,control-plane-rke2)'
drover=app.kubernetes.io/part-of=drover

fail() {
	echo "$1" >&2
	exit 1
}

show() {
	echo "==> context"
	kubectl config current-context
	echo "==> managers"
	kubectl get deployments -A -l "$providers" -o custom-columns='IMAGE:..image,FLAGS:..args'
	echo "==> control planes"
	kubectl get rke2controlplanes -A -o custom-columns='NS:.metadata.namespace,NAME:.metadata.name,DESIRED:.spec.replicas,CURRENT:.status.replicas,UPTODATE:.status.upToDateReplicas,READY:.status.readyReplicas'
	echo "==> Machines that are being deleted"
	kubectl get machines.cluster.x-k8s.io -A -o jsonpath='{range .items[?(@.metadata.deletionTimestamp)]}{.metadata.namespace}/{.metadata.name}{"\n"}{end}'
}

machines() {
	kubectl get machines.cluster.x-k8s.io -A -o name | sort
}

# save keeps the files of an earlier run, which show the state before the migration.
save() {
	local objects
	(umask 077 && mkdir -p "$backup")
	objects=$(mktemp "$backup/objects-XXXXXX")
	kubectl get clusters.cluster.x-k8s.io,machines.cluster.x-k8s.io,rke2controlplanes,rke2controlplanetemplates,rke2configs,rke2configtemplates,secrets,configmaps,deployments \
		-A -o yaml >"$objects"
	[[ -s $backup/machines ]] || machines >"$backup/machines"
	echo "The backup is $objects. The file contains private keys."
}

# check_image leaves its pod until clean_up. The commands that replace the providers wait for that pod, so they change
# nothing in another context.
check_image() {
	kubectl -n rke2-bootstrap-system delete pod drover-check --ignore-not-found
	kubectl -n rke2-bootstrap-system create -f - <<POD
apiVersion: v1
kind: Pod
metadata: {name: drover-check}
spec:
  serviceAccountName: rke2-bootstrap-manager
  imagePullSecrets: [${PULL_SECRET:+"{name: '$PULL_SECRET'}"}]
  restartPolicy: Never
  tolerations: [{key: node-role.kubernetes.io/control-plane, effect: NoSchedule}]
  securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
  containers:
  - name: manager
    image: "$1"
    command: [/manager, version]
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
POD
	kubectl -n rke2-bootstrap-system wait pod/drover-check --for=jsonpath='{.status.phase}'=Succeeded --timeout=5m
}

# annotate_where VALUE ARGUMENT... annotates the control planes whose annotation for a pause has that value.
annotate_where() {
	local value=$1 planes namespace name paused
	shift
	planes=$(kubectl get rke2controlplanes -A --no-headers \
		-o custom-columns='NS:.metadata.namespace,NAME:.metadata.name,PAUSED:.metadata.annotations.cluster\.x-k8s\.io/paused')
	while read -r namespace name paused; do
		[[ $paused != "$value" ]] || kubectl -n "$namespace" annotate rke2controlplane "$name" "$@"
	done <<<"$planes"
}

# pause marks its pauses with a value, so that resume ends no other pause. Flux keeps what this field manager writes.
pause() {
	annotate_where '<none>' cluster.x-k8s.io/paused=migration --field-manager=flux-client-side-apply
	echo 'all paused'
}

resume() {
	annotate_where migration cluster.x-k8s.io/paused-
	echo 'all resumed'
}

# clean_up removes what any installer can leave of CAPRKE2. clusterctl, for example, leaves the ClusterRoles and their
# bindings. Drover keeps using the namespaces, ServiceAccounts, Services and Leases.
clean_up() {
	local p managers certificates
	for p in rke2-bootstrap rke2-control-plane; do
		kubectl -n "$p-system" rollout status "deployment/$p-controller-manager" --timeout=5m
	done
	managers=$(kubectl get deployments -A -l "$drover" -o name)
	[[ $(grep -c controller-manager <<<"$managers") == 2 ]] || fail "Drover has not replaced both managers of CAPRKE2. Nothing was changed."
	# With this annotation, cert-manager would overwrite Drover's CA.
	kubectl annotate crd -l "$drover" cert-manager.io/inject-ca-from-
	certificates=$(kubectl get crd certificates.cert-manager.io --ignore-not-found -o name)
	for p in rke2-bootstrap rke2-control-plane; do
		[[ -z $certificates ]] ||
			kubectl -n "$p-system" delete --ignore-not-found "certificates.cert-manager.io/$p-serving-cert" "issuers.cert-manager.io/$p-selfsigned-issuer"
		kubectl -n "$p-system" delete --ignore-not-found pod/drover-check "rolebinding/$p-leader-election-rolebinding" "role/$p-leader-election-role" \
			secret/rke2-bootstrap-webhook-service-cert secret/rke2-controlplane-webhook-service-cert
		kubectl delete --ignore-not-found "clusterrolebinding/$p-manager-rolebinding" "clusterrole/$p-manager-role" "clusterrole/$p-aggregated-manager-role"
	done
}

verify() {
	kubectl get rke2controlplanes -A
	kubectl get machines.cluster.x-k8s.io -A -l cluster.x-k8s.io/control-plane \
		-o custom-columns='NAME:.metadata.name,UPTODATE:.status.conditions[?(@.type=="UpToDate")].status,ETCD:.status.conditions[?(@.type=="EtcdMemberHealthy")].status'
	machines | diff "$backup/machines" - || fail "failed to confirm that the Machines are those in $backup/machines."
	echo 'No Machine was replaced.'
}

case $#:${1-} in
1:show | 1:save | 1:pause | 1:resume | 1:verify) "$1" ;;
1:clean-up) clean_up ;;
2:check-image) check_image "$2" ;;
*) fail "usage: migrate.sh show | save | check-image IMAGE | pause | clean-up | resume | verify" ;;
esac
