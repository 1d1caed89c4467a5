#!/bin/bash
# Usage: scripts/recording.sh BIN IMAGE.svg
# Upgrades a cluster in a lab of its own, and writes the terminal of `kubectl drover upgrade` as an animated image.
set -euo pipefail
bin=$1 image=$2
upgrade='kubectl drover upgrade demo --version v1.36.3+rke2r2'
# The rollout is played this many times faster. The README names the number.
speed=8

for tool in termtosvg jq; do
	command -v $tool >/dev/null || { echo "missing: $tool. Install the package $tool." >&2; exit 1; }
done

work=$(mktemp -d)
lab() { "$bin/lab" --dir "$work/lab" "$@"; }
trap 'lab down; rm -rf "$work"' EXIT

# With a snapshot in a bucket, the checks have nothing to warn about.
create_cluster() {
	lab up --s3
	lab kubectl create secret generic demo-s3 --from-file=ca.pem="$work/lab/management/ca.crt" \
		--from-literal=aws_access_key_id=lab --from-literal=aws_secret_access_key=lab-secret-key
	S3_ENDPOINT=10.77.0.1:7070 S3_BUCKET=snapshots lab shell clusterctl generate cluster demo --from templates/cluster-template-lab.yaml \
		--kubernetes-version v1.36.3+rke2r1 --control-plane-machine-count 1 --worker-machine-count 1 |
		sed 's/^\( *\)enforceSslVerify: true$/&\n\1endpointCAsecret: {name: demo-s3}/' | lab kubectl apply -f -
	lab kubectl wait machinedeployment demo-workers --for=jsonpath='{.status.availableReplicas}'=1 --timeout=15m
	lab kubectl wait rke2controlplane demo --for=condition=Available --timeout=15m
	lab kubectl drover snapshot demo
	# One check is unknown until the manager has read the certificate of the worker.
	lab kubectl wait rke2controlplane demo --for=jsonpath='{.status.workerCertificates.expireAt}' --timeout=15m
}

# Types "y" when a reader has had time for the summary. termtosvg stops at the end of its input, so the input stays open.
answer() {
	until grep -qs -e '\[y/N\]' -e '^exit code' "$work/screen"; do sleep 0.2; done
	sleep 4
	grep -q '^exit code' "$work/screen" || echo y
	until grep -q '^exit code' "$work/screen"; do sleep 0.2; done
}

record() {
	cat >"$work/session" <<-END
		echo '\$ $upgrade'
		sleep 1
		$upgrade
		echo \$? >'$work/code'
	END
	answer | {
		TERM=xterm termtosvg record "$work/cast" --screen-geometry 100x24 --command "$bin/lab --dir $work/lab shell sh $work/session" || true
		printf '\nexit code %s\n' "$(cat "$work/code")"
	} >"$work/screen"
	grep -qx 'exit code 0' "$work/screen" || { cat "$work/screen" >&2; exit 1; }
}

# scripts/recording.svg is the frame around the terminal.
# The table counts seconds, so the terminal is never idle. Only the times of the output after the answer change.
render() {
	jq --compact-output --slurp --argjson speed $speed '
		.[0], (.[1:] | (first(.[] | select(.[2] | startswith("y"))) | .[0]) as $answered
			| .[] | .[0] |= if . > $answered then $answered + (. - $answered) / $speed else . end)' "$work/cast" >"$work/faster"
	termtosvg render "$work/faster" "$image" --template scripts/recording.svg --min-frame-duration 400 --loop-delay 5000
}

create_cluster
record
render
