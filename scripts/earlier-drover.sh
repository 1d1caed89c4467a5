#!/usr/bin/env bash
# Usage: earlier-drover.sh REVISION BIN
# Makes BIN/providers/earlier: the manager and the manifests of a commit, as a provider of the laboratory.
# Each commit is built once, in BIN/earlier/COMMIT.
set -euo pipefail
revision=$1
mkdir -p "$2/providers" "$2/earlier"
bin=$(cd "$2" && pwd)
cd "$(dirname "$0")/.."

fail() {
	echo "failed to build Drover $revision: $*" >&2
	exit 1
}

# After a failure, no scenario may start from the commit of an earlier call.
rm -f "$bin/providers/earlier"
[ "$(git rev-parse --show-toplevel 2>/dev/null)" = "$(pwd -P)" ] ||
	fail "this directory has no git history. Use a clone of the repository."
if ! commit=$(git rev-parse --quiet --verify --end-of-options "$revision^{commit}"); then
	[ "$(git rev-parse --is-shallow-repository)" = false ] ||
		fail "this shallow clone does not contain the commit. Run: git fetch --unshallow"
	fail "the git history contains no such commit. Set EARLIER to a commit or tag."
fi

if [ ! -d "$bin/earlier/$commit" ]; then
	# Outside of the checkout, whose Go workspace must not apply.
	source=$(mktemp -d)
	out=$(mktemp -d "$bin/earlier/.building-XXXXXX")
	trap 'rm -rf "$source" "$out"' EXIT
	git archive "$commit" | tar -x -C "$source"
	[ -f "$source/lab/providers/drover/provider.yaml" ] || fail "the commit has no provider for the lab."
	mkdir "$out/crds" "$out/webhooks"
	cp "$source"/config/crd/bases/*.yaml "$out/crds/"
	for provider in bootstrap control-plane; do
		cp "$source/config/webhook/$provider/manifests.yaml" "$out/webhooks/$provider.yaml"
	done
	sed 's|{BIN}/drover|{DIR}/drover|' "$source/lab/providers/drover/provider.yaml" >"$out/provider.yaml"
	go -C "$source" build -ldflags '-s -w' -o "$out/drover" ./cmd/drover
	chmod 755 "$out"
	mv -T "$out" "$bin/earlier/$commit"
fi
ln -s "../earlier/$commit" "$bin/providers/earlier"
