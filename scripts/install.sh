#!/usr/bin/env bash
# Usage: scripts/install.sh drover.yaml
# The part of `make install` that talks to the cluster. All checks come before the first change.
set -euo pipefail
manifest=$1
timeout=${INSTALL_TIMEOUT:-5m}
providers='cluster.x-k8s.io/provider in (bootstrap-rke2,control-plane-rke2)'

refuse() {
	printf '%s\n' "$@" "Nothing was changed." >&2
	exit 1
}

# Every call goes to the context that was checked, also if you switch contexts meanwhile.
kube() {
	kubectl --context "$context" --request-timeout=2m "$@"
}

[[ $timeout =~ ^([0-9]+[hms])+$ ]] || refuse "INSTALL_TIMEOUT is not a duration such as 10m."
command -v kubectl >/dev/null || refuse "missing: kubectl. Install kubectl, and run the command again."
context=$(kubectl config current-context) || refuse "kubectl has no current context. Choose the management cluster with \`kubectl config use-context\`."

versions=$(kube get crd machines.cluster.x-k8s.io --ignore-not-found -o 'jsonpath={.spec.versions[*].name}') ||
	refuse "failed to read from the cluster of context $context."
[[ -n $versions ]] || refuse "Cluster API is not installed in context $context. Install its core first: see docs/install.md."
[[ $versions == *v1beta2* ]] || refuse "Cluster API in context $context is older than 1.11. Upgrade Cluster API first."

# CAPRKE2 has the same names and labels. Its managers have no flag --provider, and its webhooks need cert-manager.
managers=$(kube get deployments --all-namespaces -l "$providers" -o 'jsonpath={range .items[*]}{.metadata.name} {.spec.template.spec.containers[*].args}{"\n"}{end}')
if [[ -n $managers ]]; then
	other=$(grep -ve '"--provider[="]' <<<"$managers" || true)
else
	other=$(kube get validatingwebhookconfigurations,mutatingwebhookconfigurations -l "$providers" \
		-o 'jsonpath={.items[*].metadata.annotations.cert-manager\.io/inject-ca-from}')
fi
[[ -z $other ]] || refuse "CAPRKE2 is installed in context $context. To replace CAPRKE2, follow docs/migrate-from-caprke2.md."

if [[ -z ${PULL_SECRET+set} ]]; then
	secret=$(kube get deployments --all-namespaces -l "$providers" -o 'jsonpath={.items[*].spec.template.spec.imagePullSecrets[*].name}')
	[[ -z $secret ]] || refuse "Drover pulls its image with Secret ${secret%% *}. Set PULL_SECRET=${secret%% *} to keep the Secret, or PULL_SECRET= to pull without one."
elif [[ -n $PULL_SECRET ]]; then
	steps=()
	for namespace in rke2-bootstrap-system rke2-control-plane-system; do
		found=$(kube get namespace "$namespace" --ignore-not-found -o name)
		[[ -n $found ]] || steps+=("  kubectl create namespace $namespace")
		found=$(kube -n "$namespace" get secret "$PULL_SECRET" --ignore-not-found -o name)
		[[ -n $found ]] ||
			steps+=("  kubectl -n $namespace create secret docker-registry $PULL_SECRET --docker-server=REGISTRY --docker-username=USER --docker-password=PASSWORD")
	done
	[[ ${#steps[@]} -eq 0 ]] || refuse "Secret $PULL_SECRET is missing. Create the Secret in both namespaces, and run the command again:" "${steps[@]}"
fi

helm=$(kube get deployments --all-namespaces -l "$providers,app.kubernetes.io/managed-by=Helm" -o name)
[[ -z $helm ]] || refuse "Helm has installed Drover in context $context. Upgrade with Helm: see docs/upgrade-drover.md."

# Without its limit, the manager starts all queued rollouts at once. OVERWRITE does not remove the limit.
flags=$(kube get deployments --all-namespaces -l "$providers" -o 'jsonpath={range .items[*].spec.template.spec.containers[*].args[*]}{@}{"\n"}{end}')
limit=$(sed -n 's/^--max-concurrent-rollouts=//p' <<<"$flags" | tail -n 1)
[[ ${limit:-0} == 0 || -n ${DROVER_MAX_CONCURRENT_ROLLOUTS-} ]] ||
	refuse "Drover runs with --max-concurrent-rollouts=$limit. Set DROVER_MAX_CONCURRENT_ROLLOUTS=$limit to keep the limit, or 0 to remove the limit."
soak=$(sed -n 's/^--wave-soak-time=//p' <<<"$flags" | tail -n 1)
[[ ${soak:-0} == 0 || -n ${DROVER_WAVE_SOAK_TIME-} ]] ||
	refuse "Drover runs with --wave-soak-time=$soak. Set DROVER_WAVE_SOAK_TIME=$soak to keep the waves, or 0 to remove the waves."
fleet=$(sed -n 's/^--fleet-label=//p' <<<"$flags" | tail -n 1)
[[ -z $fleet || -n ${DROVER_FLEET_LABEL+set} ]] ||
	refuse "Drover runs with --fleet-label=$fleet. Set DROVER_FLEET_LABEL=$fleet to keep the fleets, or DROVER_FLEET_LABEL= for one fleet."
separate=$(kube get clusterroles -l "$providers,rbac.authorization.k8s.io/aggregate-to-edit=false" -o name)
[[ -z $separate || -n ${DROVER_AGGREGATE_ROLES-} ]] ||
	refuse "The roles view, edit and admin have no rights from Drover. Set DROVER_AGGREGATE_ROLES=false to keep that, or true to add the rights."

# The apply below would remove a flag that you have added, such as --watch-filter. Other errors show in that apply.
if [[ -n $managers && ${OVERWRITE-} != true ]]; then
	trial=$(kube apply --server-side --dry-run=server -l control-plane=controller-manager -f "$manifest" 2>&1 >/dev/null || true)
	[[ $trial != *"Please review"* ]] || refuse "${trial%%Please review*}" \
		"These fields were set by hand or by another tool. To replace the fields, run the command again with OVERWRITE=true."
	# Flags from another `kubectl apply --server-side`, such as --namespace, cause no conflict.
	lost=$(grep -vxFf <(sed -n 's/^ *- --/--/p' "$manifest") <<<"$flags" | grep -v -e '^--max-concurrent-rollouts=' -e '^--wave-soak-time=' -e '^--fleet-label=' || true)
	[[ -z $lost ]] || refuse "The managers have flags that this installation would remove:" "$lost" \
		"Upgrade in the way that you have installed. To remove the flags, run the command again with OVERWRITE=true."
fi

echo "==> installing Drover in context $context"
kube apply --server-side --force-conflicts -f "$manifest"
for provider in bootstrap control-plane; do
	namespace=rke2-$provider-system
	if ! kubectl --context "$context" -n "$namespace" rollout status --timeout="$timeout" "deployment/rke2-$provider-controller-manager"; then
		kube -n "$namespace" get pods >&2 || true
		echo "Deployment rke2-$provider-controller-manager is not ready. \`kubectl -n $namespace describe pods\` shows the cause." >&2
		echo "If the registry needs a password, set PULL_SECRET: see docs/install.md." >&2
		exit 1
	fi
done
echo "Drover runs in context $context."
